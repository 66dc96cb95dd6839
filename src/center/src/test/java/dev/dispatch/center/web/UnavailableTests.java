package dev.dispatch.center.web;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.testing.Slow;
import java.net.http.HttpResponse;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.test.context.TestPropertySource;

/** A center that refuses changes until a second center joins. */
@CenterTest
@TestPropertySource(properties = "dispatch.cluster.minimum-centers=2")
@Slow
record UnavailableTests(Visitor visitor) {
    @Test
    void apiAnswers503WithRetryAfter() {
        HttpResponse<String> response = visitor.json("POST", "/api/heroes", "{}");

        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(response.headers().firstValue("Retry-After")).hasValue("1");
        assertThat(Visitor.json(response).path("detail").asString()).contains("Fewer than 2 instances");
    }

    @Test
    void pageSaysThatTooFewCentersAreLeft() {
        assertThat(visitor.page("/").body()).contains("Fewer than 2 instances are active. Superheroes take no turns");
    }

    @Test
    void pageShowsWhyFormFailed() {
        visitor.page("/");

        assertThat(visitor.form("/heroes", Map.of("name", "Waiting")).statusCode())
                .isEqualTo(303);
        assertThat(visitor.page("/").body()).contains("Fewer than 2 instances are active; ");
    }
}
