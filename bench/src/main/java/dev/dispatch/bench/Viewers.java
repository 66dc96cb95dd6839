package dev.dispatch.bench;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.Http;
import dev.dispatch.bench.cluster.Wait;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Viewers of the live page of the first center, over STOMP with compressed pushes. They stay until the center ends. */
final class Viewers {
    private static final List<String> TOPICS = List.of("centers", "charts", "takeover", "events");

    /** How many viewers decompress what they receive. */
    private static final int READERS = 50;

    private static final Duration LIMIT = Duration.ofSeconds(5);
    private static final int MAX_PAUSE_MILLIS = 500;

    private final Cluster cluster;
    private final Set<Viewer> live = ConcurrentHashMap.newKeySet();
    private final Histogram micros = new ConcurrentHistogram(3);
    private final Random pauses = new Random(1);
    private volatile Change expected = new Change("none yet", 0, Set.of());

    /** A hero that was just enlisted, and the viewers that have received it. */
    private record Change(String name, long sentAt, Set<Viewer> receivedBy) {}

    /** @param view the query of the list of heroes, such as {@code size=50} */
    Viewers(Cluster cluster, int count, String view) {
        this.cluster = cluster;
        List<String> topics =
                Stream.concat(TOPICS.stream(), Stream.of("heroes?" + view)).toList();
        URI uri = URI.create(cluster.node(0).uri("/ws").toString().replace("http:", "ws:"));
        for (int viewer = 0; viewer < count; viewer++) {
            WebSocket.Builder builder =
                    cluster.http().client().newWebSocketBuilder().subprotocols("v12.stomp");
            Viewer listener = new Viewer(viewer < READERS);
            WebSocket socket = builder.buildAsync(uri, listener).join();
            send(socket, "CONNECT\naccept-version:1.2\nhost:localhost\nheart-beat:0,1000");
            listener.connected.join();
            topics.forEach(topic -> send(
                    socket,
                    "SUBSCRIBE\nid:sub-%d\ndestination:/topic/%s\naccept-encoding:gzip"
                            .formatted(topics.indexOf(topic), topic)));
        }
        Wait.until("all viewers are live", Duration.ofMinutes(1), () -> live.size() == count);
    }

    private static void send(WebSocket socket, String headers) {
        socket.sendText(headers + "\n\n\0", true).join();
    }

    /**
     * Enlists heroes one after the other, and measures the time from each request to the push at each viewer that
     * decompresses.
     */
    Measurements measureDelivery(int heroes) {
        micros.reset();
        long missed = 0;
        for (int hero = 0; hero < heroes; hero++) {
            // The "!" sorts the name onto the first page. The random pause varies the phase relative to the pushes
            Change change = new Change("! Seen " + System.nanoTime(), System.nanoTime(), ConcurrentHashMap.newKeySet());
            expected = change;
            cluster.http()
                    .send(Http.post(
                            cluster.node(hero).uri("/api/heroes"), "{\"name\": \"%s\"}".formatted(change.name)));
            Wait.isTrueWithin(LIMIT, Duration.ofMillis(5), () -> change.receivedBy.size() == READERS);
            missed += READERS - change.receivedBy.size();
            Wait.sleep(Duration.ofMillis(pauses.nextInt(MAX_PAUSE_MILLIS)));
        }
        return new Measurements()
                .with("p50", millisAt(50))
                .with("p99", millisAt(99))
                .with("unseen", missed)
                .with("live", live.size());
    }

    private double millisAt(double percentile) {
        return micros.getTotalCount() == 0 ? Double.NaN : micros.getValueAtPercentile(percentile) / 1e3;
    }

    private final class Viewer implements WebSocket.Listener {
        private final CompletableFuture<Boolean> connected =
                new CompletableFuture<Boolean>().orTimeout(1, TimeUnit.MINUTES);
        private final StringBuilder message = new StringBuilder();
        private final boolean reads;

        Viewer(boolean reads) {
            this.reads = reads;
        }

        @Override
        public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
            connected.complete(true);
            socket.request(1);
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onBinary(WebSocket socket, ByteBuffer part, boolean last) {
            live.add(this);
            if (reads) {
                message.append(ISO_8859_1.decode(part));
            }
            if (reads && last) {
                Change change = expected;
                if (takeBody().contains(change.name) && change.receivedBy.add(this)) {
                    micros.recordValue((System.nanoTime() - change.sentAt) / 1_000);
                }
            }
            socket.request(1);
            return null;
        }

        private String takeBody() {
            byte[] body = message.substring(message.indexOf("\n\n") + 2).getBytes(ISO_8859_1);
            message.setLength(0);
            try (InputStream text = new GZIPInputStream(new ByteArrayInputStream(body))) {
                return new String(text.readAllBytes(), UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public @Nullable CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            live.remove(this);
            return null;
        }

        @Override
        public void onError(WebSocket socket, Throwable error) {
            live.remove(this);
            connected.completeExceptionally(error);
        }
    }
}
