package dev.dispatch.starter;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.web.client.HttpServerErrorException.ServiceUnavailable;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;
import tools.jackson.databind.JsonNode;

/** Changes the workers of the ledger in each way, at one instance, and records what that instance acknowledges. */
final class LedgerClient {
    static final int ACCOUNTS = 40;

    private static final String JOBS = "/dispatch/api/workers/recurring";

    /** So few that messages keep creating workers. */
    private static final int ROUNDS_PER_PAGE = 4;

    /** What all clients of a cluster have seen. Thread-safe. */
    static final class History {
        /** The version that has acknowledged each entry of an account. */
        final Map<String, String> entries = new ConcurrentHashMap<>();

        /** The lines that {@code send} and {@code call} have acknowledged. */
        final Set<String> lines = ConcurrentHashMap.newKeySet();

        final Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();
        private final AtomicInteger rounds = new AtomicInteger();
    }

    private final RestClient http;
    private final History history;
    private final Set<Long> writers = ConcurrentHashMap.newKeySet();
    private final AtomicInteger completedRounds = new AtomicInteger();
    private volatile boolean expectsFailover;
    private volatile boolean expectsStop;

    LedgerClient(int port, History history) {
        this.http = RestClient.create("http://127.0.0.1:" + port);
        this.history = history;
    }

    /** Sends one request of each type. Throws if the client must end, for example because its server has stopped. */
    void runRound() {
        int round = history.rounds.incrementAndGet();
        try {
            history.entries.put("" + round, post("/%d/%d".formatted(round % ACCOUNTS, round)));
            writeWithKey("send", round);
            writers.add(Long.valueOf(writeWithKey("call", round)));
            write("commit", round);
            write("rollback", round);
            // Repeats a key that is so old that it often comes from the other version
            repeatKey(round % 2 == 0 ? "send" : "call", round / 2);
            completedRounds.incrementAndGet();
        } catch (ServiceUnavailable e) {
            if (!expectsFailover) {
                history.failures.add(e);
            }
        } catch (RuntimeException e) {
            if (!(expectsStop && e instanceof ResourceAccessException)) {
                history.failures.add(e);
            }
            throw e;
        }
    }

    /** During a failover, the workers may be unavailable. */
    void expectFailover(boolean expected) {
        expectsFailover = expected;
    }

    void expectStop() {
        expectsStop = true;
    }

    int completedRounds() {
        return completedRounds.get();
    }

    /** The ids of the processes that have handled the calls of this client. */
    Set<Long> writers() {
        return writers;
    }

    /** The version of Dispatch at each instance of the cluster. */
    List<String> dispatchVersions() {
        return http.get()
                .uri("/dispatch/api/instances")
                .retrieve()
                .requiredBody(JsonNode.class)
                .findValuesAsString("dispatchVersion");
    }

    void pauseJob() {
        http.post().uri(JOBS + "/pause").body(Map.of("all", true)).retrieve().toBodilessEntity();
    }

    boolean isJobRunning() {
        return http.get()
                .uri(JOBS + "/stamp")
                .retrieve()
                .requiredBody(JsonNode.class)
                .required("runningSince")
                .isString();
    }

    private String writeWithKey(String way, int round) {
        String answer = write(way, round);
        history.lines.add(way + "-" + round);
        return answer;
    }

    /** The repeat has another text, so that it cannot hide the loss of the first message. */
    private void repeatKey(String way, int round) {
        String key = way + "-" + round;
        if (history.lines.contains(key)) {
            post("/%s/%d/repeat-of-%s?key=%s".formatted(way, round / ROUNDS_PER_PAGE, key, key));
        }
    }

    private String write(String way, int round) {
        return post("/%s/%d/%s-%d".formatted(way, round / ROUNDS_PER_PAGE, way, round));
    }

    private String post(String path) {
        return http.post().uri(path).retrieve().requiredBody(String.class);
    }
}
