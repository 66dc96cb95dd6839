package dev.dispatch.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

@Slow
class PostgresqlServerTests {
    /** Each session is a process, which can end while the others get their signal. */
    @Test
    void sessionThatEndsDoesNotFailAFreezeOrAStart() {
        PostgresqlServer server = PostgresqlServer.shared();
        CompletableFuture<Void> sessions = CompletableFuture.runAsync(
                () -> {
                    for (int session = 0; session < 30; session++) {
                        assertThat(server.query("SELECT 1")).containsExactly("1");
                    }
                },
                Thread.ofPlatform().daemon()::start);

        while (!sessions.isDone()) {
            try {
                server.freeze();
            } finally {
                server.start();
            }
            server.start(); // tests also call this on a running server
        }

        assertThat(sessions).isCompleted();
    }
}
