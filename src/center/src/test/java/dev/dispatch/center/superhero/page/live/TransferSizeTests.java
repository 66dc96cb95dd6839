package dev.dispatch.center.superhero.page.live;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.center.superhero.page.history.GeneratedHistory;
import dev.dispatch.center.superhero.page.history.History;
import dev.dispatch.center.superhero.registry.HeroRegistry;
import dev.dispatch.center.web.CenterTest;
import dev.dispatch.testing.Slow;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

/** The compressed size of a page with 50 heroes, its scripts, and its pushes. */
@CenterTest
@Slow
record TransferSizeTests(@LocalServerPort int port, HeroRegistry registry, History history) {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Pattern LOADED =
            Pattern.compile("(?:src|rel=\"(?:stylesheet|icon)\"[^>]* href)=\"(/[^\"]+)\"");
    private static final Pattern IMPORTED = Pattern.compile("(?m)^import .*\"(\\./[^\"]+)\";$");
    private static final int PAGE = 25_000;
    private static final int SCRIPTS = 80_000;
    private static final int PUSH = 8_000;

    @BeforeEach
    void enlist() {
        while (registry.count() < 50) {
            registry.enlist();
        }
        GeneratedHistory.fill(
                history, List.of("Capitol", "Gotham", "Metropolis"), System.currentTimeMillis(), new Random(1));
    }

    @AfterAll
    static void clearHistory(@Autowired History history, @Autowired HazelcastInstance hazelcast) {
        GeneratedHistory.clear(history, hazelcast);
    }

    @Test
    void pageAndScriptsAreSmall() throws IOException, InterruptedException {
        byte[] page = get("/");
        Set<String> addresses = new HashSet<>();
        int pageAndStyles = page.length;
        int scripts = 0;
        Deque<String> toLoad = new ArrayDeque<>(matches(LOADED, uncompressed(page)));
        while (!toLoad.isEmpty()) {
            String address = toLoad.remove();
            if (!addresses.add(address)) {
                continue;
            }
            byte[] response = get(address);
            if (address.endsWith(".js")) {
                scripts += response.length;
                matches(IMPORTED, uncompressed(response)).stream()
                        .map(module -> URI.create(address).resolve(module).toString())
                        .forEach(toLoad::add);
            } else {
                pageAndStyles += response.length;
            }
        }

        assertThat(addresses)
                .anyMatch(address -> address.endsWith(".css"))
                .anyMatch(address -> address.matches("/js/[0-9a-f]{32}/connection.js"))
                .hasSizeGreaterThanOrEqualTo(20);
        assertThat(pageAndStyles).isLessThan(PAGE);
        assertThat(scripts).isLessThan(SCRIPTS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"heroes", "heroes?sort=health,desc", "centers", "events", "charts", "takeover"})
    void pushesAreSmall(String topic) throws IOException, InterruptedException {
        try (TestStompClient client = new TestStompClient(port)) {
            byte[] push = next(client.subscribeCompressed("/topic/" + topic));
            assertThat(uncompressed(push)).startsWith("<turbo-stream").contains("<template>");
            assertThat(push).hasSizeLessThan(PUSH);
        }
    }

    @Test
    void pushOfATurnIsSmallerThanThePage() throws IOException, InterruptedException {
        registry.enlist("Feather");
        try (TestStompClient client = new TestStompClient(port)) {
            BlockingQueue<byte[]> pushes = client.subscribeCompressed("/topic/heroes?search=feather");
            int page = next(pushes).length;

            byte[] turn = next(pushes);
            assertThat(uncompressed(turn)).contains("<tr").doesNotContain("<thead");
            assertThat(turn).hasSizeLessThan(page * 2 / 3);
        }
    }

    private static byte[] next(BlockingQueue<byte[]> pushes) throws InterruptedException {
        return Objects.requireNonNull(pushes.poll(30, TimeUnit.SECONDS), "no push");
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }

    /** Small responses are not compressed. */
    private static String uncompressed(byte[] response) throws IOException {
        boolean isCompressed = response.length > 1 && response[0] == 0x1f && response[1] == (byte) 0x8b;
        return isCompressed
                ? new String(new GZIPInputStream(new ByteArrayInputStream(response)).readAllBytes(), UTF_8)
                : new String(response, UTF_8);
    }

    /** The response as sent, compressed. */
    private byte[] get(String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://localhost:" + port + path))
                .header("Accept-Encoding", "gzip")
                .build();
        HttpResponse<byte[]> response = HTTP.send(request, BodyHandlers.ofByteArray());
        assertThat(response.statusCode()).isEqualTo(200);
        return response.body();
    }
}
