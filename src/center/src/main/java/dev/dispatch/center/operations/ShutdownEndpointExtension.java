package dev.dispatch.center.operations;

import dev.dispatch.center.cluster.ShutdownRequested;
import java.util.Map;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.context.ShutdownEndpoint;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.stereotype.Component;

/**
 * Passes {@code POST /actuator/shutdown} to {@link GracefulExit}. Spring's own operation would ignore the shutdown
 * delay.
 */
@Component
@EndpointWebExtension(endpoint = ShutdownEndpoint.class)
@ConditionalOnAvailableEndpoint(ShutdownEndpoint.class)
record ShutdownEndpointExtension(ApplicationEventPublisher events) {
    /** Gives the same answer as Spring's operation. */
    @WriteOperation
    Map<String, String> shutdown() {
        events.publishEvent(new ShutdownRequested());
        return Map.of("message", "Shutting down, bye...");
    }
}
