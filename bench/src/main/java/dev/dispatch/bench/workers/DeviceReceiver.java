package dev.dispatch.bench.workers;

import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.Wait;
import dev.dispatch.bench.workers.Workload.Pace;
import dev.dispatch.worker.MailboxFullException;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.time.Instant;

/**
 * The worker of the workloads with messages. Other workloads do not load this class, so they run with builds that have
 * no messages.
 */
record DeviceReceiver(Application application) implements Receiver<Device, DeviceReceiver.Check> {

    private static final Duration BACKOFF = Duration.ofMillis(200);

    record Check(long sentMicros) implements WorkerMessage<Device> {}

    @Override
    public Device receive(Device device, Check check, Turn turn) {
        return application.receive(device, Device.instant(check.sentMicros()));
    }

    @Override
    public Device turn(Device device, Turn turn) {
        return application.turn(device, turn.dueAt());
    }

    @Override
    public Schedule schedule(Device device) {
        return application.workload().pace() == Pace.EVERY ? Schedule.every(Cluster.TURN_INTERVAL) : Schedule.never();
    }

    /** Sends one message, and backs off while the mailbox is full. */
    static void send(Workload workload, Workers<Device> workers, String name, Instant sentAt) {
        Check check = new Check(Device.micros(sentAt));
        while (true) {
            try {
                if (workload.calls() == Workload.Calls.CALL) {
                    workers.call(name, check);
                } else {
                    workers.send(name, check);
                }
                return;
            } catch (MailboxFullException e) {
                Wait.sleep(BACKOFF);
            }
        }
    }
}
