package dev.dispatch.engine.shard.worker;

import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** A batch of {@linkplain NewWorker new workers}, packed for sending. */
@SuppressWarnings("ArrayRecordComponent") // sent, never compared
public record NewWorkers(byte[] packed) {
    public static NewWorkers of(List<NewWorker> workers) {
        int capacity = 0;
        for (NewWorker worker : workers) {
            capacity = Math.addExact(capacity, maxSize(worker));
        }
        BatchBuffer out = new BatchBuffer(new byte[capacity]);
        for (NewWorker worker : workers) {
            out.putText(worker.name());
            out.putBytes(worker.state());
            out.putDeadline(worker.next());
            out.putText(worker.trace());
        }
        return new NewWorkers(out.written());
    }

    private static int maxSize(NewWorker worker) {
        return BatchBuffer.maxSize(worker.name())
                + BatchBuffer.maxSize(worker.state())
                + BatchBuffer.DEADLINE_BYTES
                + BatchBuffer.maxSize(worker.trace());
    }

    public void forEach(Consumer<NewWorker> action) {
        BatchBuffer in = new BatchBuffer(packed);
        while (in.hasRemaining()) {
            action.accept(new NewWorker(
                    Objects.requireNonNull(in.getText()),
                    Objects.requireNonNull(in.getBytes()),
                    in.getDeadline(),
                    in.getText()));
        }
    }
}
