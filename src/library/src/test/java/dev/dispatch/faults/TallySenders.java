package dev.dispatch.faults;

import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Senders that call one of the {@link Tallies} in bursts, through all instances. Each repeats a failed call with the
 * same key, and checks the state that a call returns. Thread-safe.
 */
final class TallySenders implements AutoCloseable {
    private static final int SENDERS = 16;
    private static final long BURST_MILLIS = 50;

    private static final class Sender {
        final String name;
        int acknowledged;
        boolean isWaiting;

        Sender(int number) {
            name = "sender-" + number;
        }
    }

    private final List<Sender> senders =
            IntStream.range(0, SENDERS).mapToObj(Sender::new).toList();
    private final ScheduledExecutorService bursts = Executors.newSingleThreadScheduledExecutor();
    private final Cluster cluster;
    private final String worker;
    private int calls;
    private int wrong;
    private int pipelined;

    TallySenders(Cluster cluster, String worker) {
        this.cluster = cluster;
        this.worker = worker;
        var _ = bursts.scheduleWithFixedDelay(this::sendBurst, 0, BURST_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void sendBurst() {
        List<Instance> ready =
                cluster.instances().stream().filter(Instance::isReady).toList();
        for (Sender sender : ready.isEmpty() ? List.<Sender>of() : senders) {
            int number = begin(sender);
            if (number > 0) {
                var _ = ready.get(calls++ % ready.size())
                        .send("tally call %s %s %d".formatted(worker, sender.name, number))
                        .whenComplete((answer, failure) -> end(sender, number, answer));
            }
        }
    }

    /** Returns the number of the sender's next call; 0 while it waits for the last one. */
    private synchronized int begin(Sender sender) {
        boolean wasWaiting = sender.isWaiting;
        sender.isWaiting = true;
        return wasWaiting ? 0 : sender.acknowledged + 1;
    }

    private synchronized void end(Sender sender, int number, Instance.@Nullable Answer answer) {
        sender.isWaiting = false;
        if (answer != null) {
            String[] figures = answer.text().split(" ", -1);
            sender.acknowledged = number;
            wrong = Math.max(wrong, Integer.parseInt(figures[1]) + (figures[0].equals("" + number) ? 0 : 1));
            pipelined = Math.max(pipelined, Integer.parseInt(figures[2]));
        }
    }

    /** Waits until each sender has got some further answers. */
    void awaitAnswers() {
        List<Integer> before = acknowledged();
        cluster.await("each sender got further answers", () -> {
            List<Integer> now = acknowledged();
            return IntStream.range(0, SENDERS).allMatch(index -> now.get(index) >= before.get(index) + 10);
        });
    }

    /** The number of acknowledged calls of each sender. */
    synchronized List<Integer> acknowledged() {
        return senders.stream().map(sender -> sender.acknowledged).toList();
    }

    /** How many messages were lost, doubled or out of order, or have returned the wrong state. */
    synchronized int wrong() {
        return wrong;
    }

    /** See {@link Tallies.Tally#pipelined}. */
    synchronized int pipelined() {
        return pipelined;
    }

    @Override
    public void close() {
        bursts.shutdown();
    }
}
