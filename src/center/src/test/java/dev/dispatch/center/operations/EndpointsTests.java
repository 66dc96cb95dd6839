package dev.dispatch.center.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.center.web.CenterTest;
import dev.dispatch.center.web.Visitor;
import dev.dispatch.testing.Slow;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.JsonNode;

/** The actuator's endpoints. */
@CenterTest
@Slow
class EndpointsTests {
    private final Visitor operator;

    EndpointsTests(@LocalServerPort int port) {
        this.operator = new Visitor(port);
    }

    @Test
    void centersAreListedAndReportTheirCityAndVersion() {
        assertThat(Visitor.json(operator.get("/actuator/centers")).findValuesAsString("city"))
                .containsExactly("Gotham");
        JsonNode info = Visitor.json(operator.get("/actuator/info"));
        assertThat(info.at("/center/city").asString()).isEqualTo("Gotham");
        assertThat(info.at("/build/version").asString()).isNotEmpty();
    }

    @Test
    void shutdownOfAnUnknownCenterIsNotFound() {
        String nobody = "/actuator/centers/00000000-0000-0000-0000-000000000000";

        assertThat(operator.send("DELETE", nobody, "").statusCode()).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(strings = {"env", "heapdump", "threaddump", "beans", "configprops", "loggers", "mappings"})
    void sensitiveEndpointsAreNotExposed(String endpoint) {
        assertThat(operator.get("/actuator/" + endpoint).statusCode()).isEqualTo(404);
    }
}
