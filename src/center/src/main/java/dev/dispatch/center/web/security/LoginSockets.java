package dev.dispatch.center.web.security;

import dev.dispatch.center.cluster.Logins;
import dev.dispatch.worker.WorkersUnavailableException;
import java.io.IOException;
import java.util.UUID;
import org.springframework.stereotype.Component;
import org.springframework.web.socket.CloseStatus;
import org.springframework.web.socket.WebSocketMessage;
import org.springframework.web.socket.WebSocketSession;
import org.springframework.web.socket.config.annotation.WebSocketMessageBrokerConfigurer;
import org.springframework.web.socket.config.annotation.WebSocketTransportRegistration;
import org.springframework.web.socket.handler.WebSocketHandlerDecorator;
import org.springframework.web.socket.handler.WebSocketSessionDecorator;

/**
 * Closes a WebSocket whose login has ended. Each frame is checked before it is sent, so no data follows a logout. The
 * heartbeats are frames too, so a page learns of its logout within a second.
 */
@Component
record LoginSockets(Logins logins) implements WebSocketMessageBrokerConfigurer {
    @Override
    public void configureWebSocketTransport(WebSocketTransportRegistration registration) {
        registration.addDecoratorFactory(handler -> new WebSocketHandlerDecorator(handler) {
            @Override
            public void afterConnectionEstablished(WebSocketSession session) throws Exception {
                UUID login = LoginCookies.idOf(session.getPrincipal());
                super.afterConnectionEstablished(login == null ? session : checked(session, login));
            }
        });
    }

    private WebSocketSession checked(WebSocketSession session, UUID login) {
        return new WebSocketSessionDecorator(session) {
            @Override
            public void sendMessage(WebSocketMessage<?> message) throws IOException {
                try {
                    if (logins.isActive(login)) {
                        super.sendMessage(message);
                    } else {
                        close(CloseStatus.POLICY_VIOLATION.withReason("The login has ended"));
                    }
                } catch (WorkersUnavailableException e) {
                    close(CloseStatus.SERVICE_RESTARTED);
                }
            }
        };
    }
}
