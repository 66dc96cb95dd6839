package dev.dispatch.grid.member.transport;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.serialization.Data;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.spi.impl.PartitionSpecificRunnable;
import dev.dispatch.grid.time.Alarm;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The work of the transport on one partition thread. A run handles the queued work, and then sends the results in
 * {@linkplain Batch batches}. A run ends early when its time is up or its {@link SendBuffer} is full. The next run
 * takes the rest. Received requests wait for the next run, so their answers share packets.
 *
 * <p>A run never ends with unsent replays. Hazelcast copies and compares replicas on the same thread, and its messages
 * must not overtake them.
 */
final class Lane implements PartitionSpecificRunnable {
    /** Limits a run, so that Hazelcast's own operations get the thread too. */
    private static final long MAX_RUN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The longest wait of a {@link Deferrable} processor. */
    private static final long MAX_DEFERRAL_MILLIS = 100;

    private static final int AVERAGED_RUNS = 8;

    private final Node node;
    private final int index;
    private final SendBuffer out;
    private final Queue<Runnable> queued = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final Queue<Runnable> deferred = new ConcurrentLinkedQueue<>();
    private final Alarm endOfDeferral = new Alarm(this::releaseDeferred);
    private final Replicas replicas;
    private volatile long scheduledAt;
    private volatile long lagNanos;

    Lane(Node node, int index, Invocations invocations) {
        this.node = node;
        this.index = index;
        this.out = new SendBuffer(node, invocations);
        this.replicas = new Replicas(node, out);
    }

    /** Queues a processor for an entry that this member owns. Any thread may call it. */
    void submitLocal(long id, EntryId entry, EntryProcessor<Integer, @Nullable Object, ?> processor) {
        Member caller = node.getLocalMember();
        if (processor instanceof HazelcastInstanceAware aware) {
            aware.setHazelcastInstance(node.hazelcastInstance); // as the deserialization does for other callers
        }
        Runnable work = () -> replicas.execute(id, caller, entry, processor);
        if (!defer(entry, processor, work)) {
            queue(() -> {
                runDeferred();
                work.run();
            });
        }
    }

    /** Queues a frame for another member; see {@link SendBuffer#add}. Any thread may call it. */
    void submitRemote(Member target, int partition, Frame frame, Data payload) {
        queue(() -> out.add(target, partition, frame, payload));
    }

    private void queue(Runnable work) {
        queued.add(work);
        BatchScope.scheduleAtEnd(this);
    }

    void schedule() {
        if (!queued.isEmpty() && !isScheduled.getAndSet(true)) {
            scheduledAt = System.nanoTime();
            try {
                node.getNodeEngine().getOperationService().execute(this);
            } catch (OutOfMemoryError e) {
                isScheduled.set(false); // or this lane would never run again
                throw e;
            }
        }
    }

    @Override
    public int getPartitionId() {
        return index;
    }

    @Override
    public void run() {
        try {
            runQueued();
        } finally {
            long average = lagNanos;
            lagNanos = average + (System.nanoTime() - scheduledAt - average) / AVERAGED_RUNS;
            isScheduled.set(false);
            try {
                schedule();
            } finally {
                out.flush();
            }
        }
    }

    /** See {@link Transport#lagNanos}. */
    long lagNanos() {
        return lagNanos;
    }

    /** Handles a batch from another member. */
    void receive(Address sender, List<Frame> frames) {
        Member member = node.getClusterService().getMember(sender);
        if (member == null) {
            return;
        }
        try {
            for (Frame frame : frames) {
                if (frame instanceof Frame.Request) {
                    queued.add(() -> {
                        if (node.getClusterService().getMember(member.getUuid())
                                != null) { // it may have left meanwhile
                            handle(member, frame);
                        }
                    });
                } else {
                    handle(member, frame); // at once, because Hazelcast's migrations would overtake a queued replay
                }
            }
            queue(() -> {}); // a run must follow, even if it only flushes
        } catch (OutOfMemoryError e) {
            out.flush(); // because no run may follow
            throw e;
        }
    }

    private void runQueued() {
        long start = System.nanoTime();
        while (!queued.isEmpty() && !out.isFull() && System.nanoTime() - start < MAX_RUN_NANOS) {
            queued.remove().run();
        }
    }

    private void handle(Member sender, Frame frame) {
        try {
            if (frame instanceof Frame.Request request) {
                handleRequest(sender, request);
            } else if (frame instanceof Frame.Replay replay) {
                replicas.replay(replay);
            } else if (frame instanceof Frame.Response response) {
                out.deliverLocally(response);
            } else if (frame instanceof Frame.Task task) {
                node.getSerializationService()
                        .<Runnable>toObject(task.runnable())
                        .run();
            }
        } catch (RuntimeException | Error e) {
            replicas.logFailure(sender, e);
        }
    }

    private void handleRequest(Member caller, Frame.Request request) {
        EntryProcessor<Integer, @Nullable Object, ?> processor;
        try {
            processor = node.getSerializationService().toObject(request.processor());
        } catch (RuntimeException e) {
            replicas.fail(request.id(), caller, request.entry(), e);
            return;
        }
        Runnable work = () -> replicas.execute(request.id(), caller, request.entry(), processor);
        if (!replicas.owns(request.entry()) || !defer(request.entry(), processor, work)) {
            runDeferred();
            work.run();
        }
    }

    /** Returns false if the processor cannot wait. */
    private boolean defer(EntryId entry, Object processor, Runnable work) {
        if (!(processor instanceof Deferrable deferrable) || !deferrable.canWait()) {
            return false;
        }
        deferred.add(work);
        deferrable.requestSuccessor(entry.key()); // only now, or the successor could overtake it
        endOfDeferral.set(MAX_DEFERRAL_MILLIS);
        return true;
    }

    private void runDeferred() {
        while (!deferred.isEmpty()) {
            deferred.remove().run();
        }
    }

    private void releaseDeferred() {
        if (!deferred.isEmpty()) {
            queue(this::runDeferred);
        }
    }
}
