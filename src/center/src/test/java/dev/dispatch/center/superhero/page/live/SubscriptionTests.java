package dev.dispatch.center.superhero.page.live;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import dev.dispatch.center.superhero.page.live.TestStompClient.Pushes;
import dev.dispatch.center.web.CenterTest;
import dev.dispatch.testing.Slow;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.messaging.simp.stomp.StompHeaders;

@CenterTest
@Slow
class SubscriptionTests {
    private static final int ATTEMPTS = 10;

    private final int port;

    @AutoClose
    private final TestStompClient client;

    SubscriptionTests(@LocalServerPort int port) {
        this.port = port;
        client = new TestStompClient(port);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/topic/centers", "/topic/heroes", "/app/x", "/queue/x"})
    void sendIsRefused(String destination) {
        assertRefused(
                client -> client.session().send(destination, "Hello".getBytes(UTF_8)), "Clients cannot send messages");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/topic/nothing", "/topic/*", "/topic/**", "/queue/centers", "/user/topic/centers"})
    void unknownTopicIsRefused(String topic) {
        assertRefused(client -> client.subscribe(topic), "The topics are /topic/centers");
    }

    @Test
    void viewOutOfRangeIsRefused() {
        assertRefused(client -> client.subscribe("/topic/heroes?size=501"), "size must be 1 to 500, not 501");
    }

    @Test
    void subscriptionsAreLimited() {
        assertRefused(
                client -> {
                    for (int page = 0; page < LiveUpdates.MAX_SUBSCRIPTIONS; page++) {
                        Pushes pushes = client.subscribe("/topic/heroes?search=nobody&page=" + page);
                        await().until(() -> !pushes.received().isEmpty());
                    }
                    client.subscribe("/topic/centers");
                },
                "at most 20 subscriptions");
    }

    @Test
    void idOfASubscriptionCannotBeUsedAgain() {
        StompHeaders headers = new StompHeaders();
        headers.setId("1");
        assertRefused(
                client -> {
                    for (String search : List.of("one", "two")) {
                        headers.setDestination("/topic/heroes?search=" + search);
                        client.session().subscribe(headers, new Pushes());
                    }
                },
                "has a subscription with the id 1");
    }

    @Test
    void unsubscribingMakesRoomForASubscription() throws InterruptedException {
        for (int i = 0; i < 3 * LiveUpdates.MAX_SUBSCRIPTIONS; i++) {
            client.session().subscribe("/topic/events", new Pushes()).unsubscribe();
        }

        assertThat(client.subscribe("/topic/centers").next()).isNotNull();
    }

    @Test
    void frameSizeIsLimited() {
        client.subscribe("/topic/heroes?search=" + "a".repeat(5000));

        await().until(() -> !client.session().isConnected());
    }

    /**
     * Asserts that an action is answered with an ERROR frame and a disconnect. Spring omits the frame if another thread
     * is still sending, so the action is retried without one.
     */
    private void assertRefused(Consumer<TestStompClient> action, String reason) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            try (TestStompClient guest = new TestStompClient(port)) {
                action.accept(guest);
                await().until(() -> !guest.session().isConnected());
                if (!guest.errors().isEmpty()) {
                    assertThat(guest.errors()).singleElement().asString().contains(reason);
                    return;
                }
            }
        }
        fail("Disconnected %d times without an ERROR frame", ATTEMPTS);
    }
}
