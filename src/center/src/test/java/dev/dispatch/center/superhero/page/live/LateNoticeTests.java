package dev.dispatch.center.superhero.page.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.center.superhero.page.live.TestStompClient.Pushes;
import dev.dispatch.center.web.CenterTest;
import dev.dispatch.center.web.Visitor;
import dev.dispatch.testing.Slow;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Test;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;

/** A center whose Hazelcast member has shut down, so that it cannot read heroes. */
@CenterTest
@TestPropertySource(properties = "dispatch.hero.max-wound=1")
@DirtiesContext
@Slow
record LateNoticeTests(
        Visitor visitor, @LocalServerPort int port, HazelcastInstance hazelcast, ApplicationAvailability availability) {
    @Test
    void viewersGetANoticeAndThePageShowsTheOtherSections() throws InterruptedException {
        await().until(() -> visitor.page("/").body().contains("<bdi>Gotham</bdi> joined"));
        assertThat(visitor.page("/").body()).contains("heroes-caption");
        try (TestStompClient client = new TestStompClient(port)) {
            Pushes heroes = client.subscribe("/topic/heroes");
            assertThat(heroes.next()).contains("<thead");
            Pushes centers = client.subscribe("/topic/centers");
            assertThat(centers.next()).contains("id=\"centers\"");

            hazelcast.shutdown();

            assertThat(heroes.next())
                    .startsWith("<turbo-stream action=\"prepend\" target=\"heroes\"><template><p id=\"heroes-late\"")
                    .contains("role=\"status\"", "Out of date: the cluster is not responding.");
        }
        HttpResponse<String> page = visitor.page("/");
        assertThat(page.statusCode()).isEqualTo(200);
        assertThat(page.body())
                .contains("id=\"heroes\"", "data-topic=\"/topic/heroes\"", "Superheroes are unavailable")
                .contains("Dispatch centers", "data-topic=\"/topic/charts\"", "data-topic=\"/topic/events\"")
                .contains("<bdi>Gotham</bdi> joined")
                .doesNotContain("heroes-caption");
        // the application then ends the process
        await().until(() -> availability.getLivenessState() == LivenessState.BROKEN);
    }
}
