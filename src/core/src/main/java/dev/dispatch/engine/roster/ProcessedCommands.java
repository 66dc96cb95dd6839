package dev.dispatch.engine.roster;

import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The answers to recent commands, so that a retried command is answered as before and executed once. An answer is kept for two
 * minutes, long after its sender has given up. The answers to a batch are renewed while it is executed or repeated.
 */
final class ProcessedCommands extends ExpiringMap<UUID, ProcessedCommands.Answer> {
    static final long RETENTION_MILLIS = 120_000;

    /** If a command ran on both sides of a split brain, the higher answer is kept: the command has taken effect. */
    private static final Comparator<Answer> ORDER =
            Comparator.comparingInt(Answer::value).thenComparingLong(Answer::at);

    record Answer(long at, int value) {}

    ProcessedCommands() {
        super(RETENTION_MILLIS, Integer.MAX_VALUE, Answer::at, BinaryOperator.maxBy(ORDER));
    }

    @Nullable
    Integer answerTo(UUID command, long now) {
        Answer answer = entries.get(command);
        return answer == null || answer.at() < now - RETENTION_MILLIS ? null : answer.value();
    }

    /** Keeps the answer to a command for as long as if it were executed now, and returns it; 0 if there is none. */
    int renew(UUID command, long now) {
        Integer answer = answerTo(command, now);
        return answer == null ? 0 : record(command, answer, now);
    }

    /** Records an answer, and returns it. */
    int record(UUID command, int value, long now) {
        put(command, new Answer(now, value));
        expire(now);
        return value;
    }

    List<UUID> ids() {
        return List.copyOf(entries.keySet());
    }

    long[] times() {
        return entries.values().stream().mapToLong(Answer::at).toArray();
    }

    int[] values() {
        return entries.values().stream().mapToInt(Answer::value).toArray();
    }

    void load(List<UUID> ids, long[] times, int[] values) {
        for (int i = 0; i < times.length; i++) {
            put(ids.get(i), new Answer(times[i], values[i]));
        }
    }
}
