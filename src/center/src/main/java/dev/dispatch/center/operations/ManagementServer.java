package dev.dispatch.center.operations;

import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.ListenAddress;
import org.springframework.boot.actuate.autoconfigure.web.server.ConditionalOnManagementPort;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementPortType;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementServerProperties;
import org.springframework.context.annotation.Configuration;

/** The server of the actuator, if {@code MANAGEMENT_SERVER_PORT} gives it a port of its own. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnManagementPort(ManagementPortType.DIFFERENT)
class ManagementServer {
    ManagementServer(ManagementServerProperties server, DispatchProperties properties) {
        // Spring Boot would listen on all addresses, also without a password
        if (server.getAddress() == null) {
            server.setAddress(ListenAddress.bindAddress(properties));
        }
    }
}
