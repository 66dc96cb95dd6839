package dev.dispatch.worker;

/**
 * The state of a worker does not fit its type in this version of the application. The state is unchanged;
 * {@link Workers#put} replaces it. {@link Workers#findEnded} also throws this exception for a last state that could not
 * be kept.
 *
 * <p>A value is read exactly, or not at all, in states and in messages:
 *
 * <ul>
 *   <li>An integer type cannot hold a fraction, or a number outside its range.
 *   <li>{@code float} and {@code double} cannot hold a number with more digits than they keep.
 *   <li>A primitive cannot hold null. To read null as 0 or false, add {@code @JsonSetter(nulls = Nulls.AS_EMPTY)}.
 *   <li>{@code LocalDate} cannot hold a time other than midnight, and {@code LocalTime} cannot hold a date.
 *   <li>{@code LocalDateTime} cannot hold a time with an offset or a zone.
 *   <li>{@code Instant} cannot hold an offset other than UTC and that of the mapper's time zone.
 *   <li>A time or a {@code Duration} cannot hold a number, unless the mapper or a {@code @JsonFormat} gives its unit. A
 *       number with nine decimals is the exception: it counts as seconds, because Jackson writes times that way.
 *   <li>An integer type cannot hold a number with nine decimals, because that number may be a time.
 *   <li>An enum cannot hold the position of a constant, unless it is written that way.
 *   <li>{@code Date} cannot hold a fraction of a millisecond.
 *   <li>A {@code Set} cannot hold equal elements.
 *   <li>A class with {@code @JsonFormat(shape = ARRAY)} cannot hold more values than it has fields. Put that annotation
 *       on the class, because on a field it makes Jackson skip such values unnoticed.
 * </ul>
 *
 * <p>To convert such values on purpose, give the field a converter or a deserializer with {@code @JsonDeserialize}. The
 * mapper can also {@linkplain Worker declare defaults} for unknown enum constants, and for null in a primitive.
 *
 * <p>If a field of type {@code Duration} or {@code Instant} had milliseconds before, add {@code @JsonFormat(without =
 * READ_DATE_TIMESTAMPS_AS_NANOSECONDS)}. An enum reads a number if a {@code @JsonCreator} converts that number.
 */
public final class UnreadableStateException extends IllegalStateException {
    private final String name;

    public UnreadableStateException(String kind, String name, Exception cause) {
        super("%s (%s): %s".formatted(name, kind, cause.getMessage()), cause);
        this.name = name;
    }

    /** The name of the worker. */
    public String name() {
        return name;
    }
}
