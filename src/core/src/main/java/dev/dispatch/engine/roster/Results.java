package dev.dispatch.engine.roster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dispatch.engine.roster.Result.Outcome;
import dev.dispatch.engine.roster.WorkerEntry.Deadline;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Results in one array, which takes a fraction of the time to send. */
@SuppressWarnings("ArrayRecordComponent") // sent, never compared
public record Results(byte[] packed) {
    private static final Outcome[] OUTCOMES = Outcome.values();
    private static final int NULL = -1;

    /** The bytes of a result besides its texts and state. */
    private static final int FIXED_BYTES = 5 * Long.BYTES + 5 * Integer.BYTES + 1;

    public static Results of(List<Result> results) {
        int most = 0;
        for (Result result : results) {
            int chars = result.name().length()
                    + result.failure().length()
                    + (result.trace() == null ? 0 : result.trace().length());
            most = Math.addExact(most, FIXED_BYTES + 3 * chars + (result.state() == null ? 0 : result.state().length));
        }
        ByteBuffer out = ByteBuffer.allocate(most);
        for (Result result : results) {
            put(out, result.name().getBytes(UTF_8)).putLong(result.token());
            put(out, result.state())
                    .putLong(result.next().at())
                    .putLong(result.next().schedule())
                    .putLong(result.next().plannedAt());
            put(out, result.failure().getBytes(UTF_8))
                    .put((byte) result.outcome().ordinal())
                    .putInt(result.tookMillis());
            put(out, result.trace() == null ? null : result.trace().getBytes(UTF_8))
                    .putLong(result.cause());
        }
        return new Results(Arrays.copyOf(out.array(), out.position()));
    }

    private static ByteBuffer put(ByteBuffer out, byte @Nullable [] bytes) {
        return bytes == null ? out.putInt(NULL) : out.putInt(bytes.length).put(bytes);
    }

    public void forEach(Consumer<Result> action) {
        for (ByteBuffer in = ByteBuffer.wrap(packed); in.hasRemaining(); ) {
            action.accept(new Result(
                    Objects.requireNonNull(text(in)),
                    in.getLong(),
                    bytes(in),
                    new Deadline(in.getLong(), in.getLong(), in.getLong()),
                    Objects.requireNonNull(text(in)),
                    OUTCOMES[in.get()],
                    in.getInt(),
                    text(in),
                    in.getLong()));
        }
    }

    private static byte @Nullable [] bytes(ByteBuffer in) {
        int length = in.getInt();
        if (length == NULL) {
            return null;
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    private static @Nullable String text(ByteBuffer in) {
        byte[] bytes = bytes(in);
        return bytes == null ? null : new String(bytes, UTF_8);
    }
}
