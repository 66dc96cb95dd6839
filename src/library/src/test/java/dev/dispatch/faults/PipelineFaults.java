package dev.dispatch.faults;

import static java.lang.System.currentTimeMillis;

import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.springframework.util.function.ThrowingConsumer;

/** Faults that hit a busy worker of a pipelined kind. */
record PipelineFaults(Run run, Cluster cluster, Row row) {
    /** A crash in the pipeline, and the three crashes after which any message becomes a dead letter. */
    private static final int CRASHES = 4;

    private static final int HARMLESS = 20;

    /** Injects a fault while senders keep a worker busy whose owner is the {@linkplain Run#victim victim}. */
    void during(ThrowingConsumer<TallySenders> fault) throws Exception {
        try (TallySenders senders = new TallySenders(cluster, workerAt(run.victim()))) {
            cluster.await("messages were pipelined", () -> senders.pipelined() >= 500 || senders.wrong() > 0);
            fault.acceptWithException(senders);
            senders.awaitAnswers();
            row.require(senders.wrong() == 0, "a pipelined message was lost, doubled or out of order");
            row.remark("%,d more calls to one worker; %,d followed another in a pipeline"
                    .formatted(senders.acknowledged().stream().reduce(0, Integer::sum), senders.pipelined()));
        }
    }

    private static String workerAt(Instance owner) {
        return Stream.generate(() -> "tally-" + UUID.randomUUID())
                .filter(name ->
                        owner.ask("replicas " + name).startsWith(owner.host().address() + " "))
                .findFirst()
                .orElseThrow();
    }

    /** A message in the middle of a mailbox ends each process that handles it. The instances restart at once. */
    void crashInPipeline() throws IOException {
        Instance first = run.victim();
        String worker = workerAt(first);
        first.ask("tally pause " + worker);
        for (int number = 1; number <= 2 * HARMLESS; number++) {
            first.ask("tally send %s harmless %d".formatted(worker, number));
            if (number == HARMLESS) {
                first.ask("tally send %s %s 1".formatted(worker, Tallies.KILLER));
            }
        }
        run.lose(cluster.instances());
        run.allowSilence();
        var _ = first.send("tally resume " + worker);

        int crashes = restartUntilStored(worker, "\"harmless\":" + 2 * HARMLESS);

        cluster.awaitWhole();
        String[] figures = cluster.instances()
                .get(0)
                .ask("tally call %s harmless %d".formatted(worker, 2 * HARMLESS + 1))
                .split(" ", -1);
        row.require(figures[1].equals("0"), "a harmless message was lost, doubled or out of order");
        row.require(crashes > 0 && crashes <= CRASHES, crashes + " crashes");
        row.remark("the message has ended %d instances; the %d others were handled".formatted(crashes, 2 * HARMLESS));
    }

    /** Restarts each instance that ends, until the stored state of a worker has some text. Returns their number. */
    private int restartUntilStored(String worker, String text) throws IOException {
        long deadline = currentTimeMillis() + Cluster.PATIENCE.toMillis();
        int crashes = 0;
        while (crashes < HARMLESS / 2 && currentTimeMillis() < deadline && !isStored(worker, text)) {
            List<Instance> ended =
                    cluster.instances().stream().filter(Instance::hasEnded).toList();
            if (!ended.isEmpty()) {
                crashes += ended.size();
                cluster.kill(ended);
                cluster.start(Run.hosts(ended));
            }
            LockSupport.parkNanos(200_000_000);
        }
        return crashes;
    }

    private boolean isStored(String worker, String text) {
        return cluster.instances().stream()
                .filter(instance -> instance.isReady() && !instance.hasEnded())
                .anyMatch(instance -> instance.answers("state-contains %s %s".formatted(worker, text), "true"));
    }
}
