package dev.dispatch.grid.roster;

import java.math.BigDecimal;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The value of a {@link StateField} in a form that can be compared. Null comes first, then the numbers, and then the
 * texts. Times, enum constants and booleans are numbers here.
 */
public record FieldValue(
        @Nullable BigDecimal number, @Nullable String text) implements Comparable<FieldValue> {

    public static final FieldValue NULL = new FieldValue(null, null);

    private static final Comparator<FieldValue> ORDER = Comparator.comparing(
                    FieldValue::text, Comparator.nullsFirst(WorkerOrder.BY_NAME))
            .thenComparing(FieldValue::number, Comparator.nullsFirst(Comparator.naturalOrder()));

    public static FieldValue of(long number) {
        return new FieldValue(BigDecimal.valueOf(number), null);
    }

    public static FieldValue of(long seconds, int nanos) {
        return new FieldValue(BigDecimal.valueOf(seconds).add(BigDecimal.valueOf(nanos, 9)), null);
    }

    /** Unlike {@link #equals}, this ignores the scale of a number. */
    @Override
    public int compareTo(FieldValue other) {
        return ORDER.compare(this, other);
    }
}
