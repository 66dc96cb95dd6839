package dev.dispatch.engine.shard.query;

import java.math.BigDecimal;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The value of a {@link StateField} in a form that can be compared. Null comes first, then the numbers, and then the
 * texts. Times and enum constants are numbers here. The other constants have both parts, so they equal no number and no
 * text.
 */
public record FieldValue(
        @Nullable BigDecimal number, @Nullable String text) implements Comparable<FieldValue> {

    public static final FieldValue NULL = new FieldValue(null, null);
    public static final FieldValue FALSE = new FieldValue(BigDecimal.ZERO, "");
    public static final FieldValue TRUE = new FieldValue(BigDecimal.ONE, "");

    /** Stands for each object or array. */
    public static final FieldValue COMPOSITE = new FieldValue(BigDecimal.TEN, "");

    private static final Comparator<FieldValue> ORDER = Comparator.comparing(
                    FieldValue::text, Comparator.nullsFirst(Order.TEXTS))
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
