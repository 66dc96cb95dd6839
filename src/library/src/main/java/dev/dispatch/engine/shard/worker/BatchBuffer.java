package dev.dispatch.engine.shard.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writes the records of a batch into one byte array, or reads them. Hazelcast sends such an array much faster than an
 * array of records.
 */
final class BatchBuffer {
    static final int DEADLINE_BYTES = 3 * Long.BYTES;

    private static final int NULL = -1;

    private final ByteBuffer buffer;

    BatchBuffer(byte[] bytes) {
        buffer = ByteBuffer.wrap(bytes);
    }

    /** An upper bound for the size of a text in the buffer. */
    static int maxSize(@Nullable String text) {
        return Integer.BYTES + (text == null ? 0 : 3 * text.length());
    }

    static int maxSize(byte @Nullable [] bytes) {
        return Integer.BYTES + (bytes == null ? 0 : bytes.length);
    }

    void putInt(int number) {
        buffer.putInt(number);
    }

    void putLong(long number) {
        buffer.putLong(number);
    }

    void putBytes(byte @Nullable [] bytes) {
        if (bytes == null) {
            buffer.putInt(NULL);
        } else {
            buffer.putInt(bytes.length).put(bytes);
        }
    }

    void putText(@Nullable String text) {
        putBytes(text == null ? null : text.getBytes(UTF_8));
    }

    void putDeadline(Deadline deadline) {
        buffer.putLong(deadline.at()).putLong(deadline.schedule()).putLong(deadline.plannedAt());
    }

    byte[] written() {
        return Arrays.copyOf(buffer.array(), buffer.position());
    }

    boolean hasRemaining() {
        return buffer.hasRemaining();
    }

    int getInt() {
        return buffer.getInt();
    }

    long getLong() {
        return buffer.getLong();
    }

    byte @Nullable [] getBytes() {
        int length = buffer.getInt();
        if (length == NULL) {
            return null;
        }
        byte[] bytes = new byte[length];
        buffer.get(bytes);
        return bytes;
    }

    @Nullable
    String getText() {
        byte[] bytes = getBytes();
        return bytes == null ? null : new String(bytes, UTF_8);
    }

    Deadline getDeadline() {
        return new Deadline(buffer.getLong(), buffer.getLong(), buffer.getLong());
    }
}
