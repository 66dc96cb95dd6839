package dev.dispatch.engine.cluster.member.transport;

import com.hazelcast.core.IndeterminateOperationStateException;
import com.hazelcast.internal.nio.IOUtil;
import com.hazelcast.internal.serialization.Data;
import com.hazelcast.internal.util.UUIDSerializationUtil;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import java.io.IOException;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** One item of a {@link Batch}. {@code id} is that of the {@link Invocation} at the calling member. */
sealed interface Frame {
    /** The id of a replay that needs no confirmation. */
    long UNCONFIRMED = 0;

    /** Asks the owner to run a processor. */
    record Request(long id, EntryId entry, Data processor) implements Frame {
        static final byte TYPE = 0;

        @Override
        public void write(ObjectDataOutput out) throws IOException {
            out.writeByte(TYPE);
            out.writeLong(id);
            entry.write(out);
            IOUtil.writeData(out, processor);
        }
    }

    /**
     * Asks a backup to replay a processor, and to confirm that to the caller.
     *
     * @param versions of the replicas after this change
     */
    @SuppressWarnings("ArrayRecordComponent") // sent, never compared
    record Replay(long id, UUID caller, EntryId entry, int replicaIndex, long[] versions, Data processor)
            implements Frame {
        static final byte TYPE = 1;

        @Override
        public void write(ObjectDataOutput out) throws IOException {
            out.writeByte(TYPE);
            out.writeLong(id);
            UUIDSerializationUtil.writeUUID(out, caller);
            entry.write(out);
            out.writeByte(replicaIndex);
            out.writeLongArray(versions);
            IOUtil.writeData(out, processor);
        }
    }

    /**
     * Tells the caller what the owner or a backup has done.
     *
     * @param backups how many confirmations belong to an answer
     * @param value the result or the exception. It is serialized only on the way to another member
     */
    record Response(
            long id, Status status, int backups, @Nullable Object value) implements Frame {
        static final byte TYPE = 2;

        static Response refusal(long id) {
            return new Response(id, Status.REFUSED, 0, null);
        }

        static Response confirmation(long id) {
            return new Response(id, Status.CONFIRMED, 0, null);
        }

        /**
         * The owner has made the change, but a backup has not replayed it. The caller gets the same exception as after
         * a timeout.
         */
        static Response missedReplay(long id) {
            return new Response(
                    id, Status.FAILED, 0, new IndeterminateOperationStateException("A backup has missed the change"));
        }

        @Override
        public void write(ObjectDataOutput out) throws IOException {
            out.writeByte(TYPE);
            out.writeLong(id);
            out.writeByte(status.ordinal());
            out.writeByte(backups);
            IOUtil.writeData(out, (Data) value);
        }
    }

    /** Asks a member to run a {@link Runnable}. */
    record Task(Data runnable) implements Frame {
        static final byte TYPE = 3;

        @Override
        public void write(ObjectDataOutput out) throws IOException {
            out.writeByte(TYPE);
            IOUtil.writeData(out, runnable);
        }
    }

    /** The order of the constants is part of the protocol. */
    enum Status {
        /** The owner has run the processor. */
        ANSWERED,
        /** The processor has thrown an exception, or a backup has not replayed it. */
        FAILED,
        /** The processor has not run, because the member does not own the entry, or the entry is migrating. */
        REFUSED,
        /** A backup has replayed the processor. */
        CONFIRMED
    }

    void write(ObjectDataOutput out) throws IOException;

    static Frame read(ObjectDataInput in) throws IOException {
        byte type = in.readByte();
        return switch (type) {
            case Request.TYPE -> new Request(in.readLong(), EntryId.read(in), IOUtil.readData(in));
            case Replay.TYPE ->
                new Replay(
                        in.readLong(),
                        UUIDSerializationUtil.readUUID(in),
                        EntryId.read(in),
                        in.readByte(),
                        Objects.requireNonNull(in.readLongArray()),
                        IOUtil.readData(in));
            case Response.TYPE ->
                new Response(in.readLong(), Status.values()[in.readByte()], in.readByte(), IOUtil.readData(in));
            case Task.TYPE -> new Task(IOUtil.readData(in));
            default -> throw new IOException("Unknown type of frame: " + type);
        };
    }
}
