package dev.dispatch.worker;

/**
 * Takes the turns of one kind of workers. Declare it as a Spring bean, whose name is the name of the kind unless it has
 * a {@link Kind}:
 *
 * <pre>{@code
 * record Site(String url, int failures) {}
 *
 * @Component("sites")
 * class SiteWorker implements Worker<Site> {
 *     public Site turn(Site site, Turn turn) throws Exception {
 *         return new Site(site.url(), isUp(site.url()) ? 0 : site.failures() + 1);
 *     }
 *
 *     public Schedule schedule(Site site) {
 *         return Schedule.every(Duration.ofSeconds(30));
 *     }
 * }
 * }</pre>
 *
 * <p>Different workers run in parallel, so the bean must be thread-safe. The attempts of one worker overlap only after
 * a freeze or a network split.
 *
 * <h2>States</h2>
 *
 * <p>Dispatch writes each state as JSON, and refuses it unless it comes back equal:
 *
 * <ul>
 *   <li>Exclude a field with {@code transient} or {@code @JsonIgnore}.
 *   <li>A sealed interface in a state needs {@code @JsonTypeInfo(use = Id.SIMPLE_NAME)}.
 *   <li>A collection comes back as its declared type. So declare a {@code LinkedHashSet} if the order matters.
 *   <li>An {@code Optional} that is null comes back empty.
 *   <li>A field of type {@code Object} can hold only the types of JSON. A {@code Long} in such a field can come back as
 *       an {@code Integer}, so cast it to {@code Number}.
 *   <li>Jackson 3 writes an enum constant as its {@code toString()}, unless {@code @JsonProperty} pins another text. If
 *       that method returns a label, Dispatch reads both the label and the name, except for a text that fits two
 *       constants. An enum with a {@code @JsonCreator} decides that itself.
 *   <li>The annotations and the {@code JsonNode} of {@code com.fasterxml.jackson.databind} belong to Jackson 2. Use
 *       those of {@code tools.jackson.databind}.
 *   <li>Kotlin needs {@code jackson-module-kotlin}. For {@code kotlin.time.Duration}, declare a {@code KotlinModule}
 *       bean with {@code KotlinFeature.UseJavaDurationConversion}.
 * </ul>
 *
 * <p>For states, Dispatch overrides the settings of the mapper that would lose information. So a {@code BigDecimal}
 * keeps its scale, a time keeps its zone, and an empty list does not become null. Your own format or serializer may
 * truncate a time, but must not round a number.
 *
 * <p>A turn that fails on its state repeats its side effects. So Dispatch also checks the types of states and messages
 * at the start and in {@link TestWorkers}. It warns about fields that it would lose, annotations of Jackson 2, and
 * enums with labels. It checks every message class, but not the subtypes of a state or a field. It also skips types
 * that your own code deserializes, such as an enum with a {@code @JsonCreator}.
 *
 * <h2>Deploys</h2>
 *
 * <p>An instance preserves the fields that only another version knows, also with {@code ignoreUnknown}. If it changes a
 * collection, these fields follow their element. It recognizes an element by the first of these signs:
 *
 * <ol>
 *   <li>The same {@code id}. An element with another {@code id} inherits nothing.
 *   <li>The element is unchanged, or nothing in its list has changed but the field {@code status}.
 *   <li>The same key. A key is a field whose values are unique in the collection: {@code sku}, {@code name},
 *       {@code title}, {@code email}, {@code url}, {@code uuid}, {@code key}, or a field such as {@code orderId}.
 *       Another unique field can take its place if all its values stay in their positions, like the days of a week.
 *   <li>The same position, if a list keeps its size and no recognized element has moved.
 *   <li>Otherwise the same unique text, if no other text disagrees.
 *   <li>The element is the only one that has changed in a set.
 * </ol>
 *
 * <p>Any other element loses such fields, and the instance warns once. Without an {@code id}, a replaced element looks
 * like a changed one, and inherits them. A value that moves to another field or collection loses them. An object in a
 * field or in a map keeps them, even if its {@code id} changes. A type with {@code @JsonFormat(shape = ARRAY)} has no
 * field names, so it loses the values that only another version knows.
 *
 * <p>In doubt, an instance drops a field, and does not fail the turn. A failure could block the worker for ever,
 * because no later version knows a removed field. A state keeps an unknown enum constant, because an instance cannot
 * tell a removed constant from one that a newer version has added.
 *
 * <p>An unknown enum constant is read as the {@code @JsonEnumDefaultValue}, if the mapper or the field enables
 * {@code READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE}. A primitive reads null as 0 or false, if the mapper disables
 * {@code FAIL_ON_NULL_FOR_PRIMITIVES}. The stored value stays until the field changes, or {@link Workers#put} replaces
 * the state. If several keys of a map are read as the default, the worker sees only the value of the last one.
 *
 * <p>If a number becomes an {@code Instant} or a {@code Duration}, Jackson reads it as seconds by default. An absurd
 * year makes the state unreadable, but nothing shows the wrong unit of a {@code Duration}. So convert such a field with
 * {@code @JsonDeserialize}.
 *
 * <p>The start is refused if the naming strategy of the mapper has changed. A custom strategy that only adds a prefix
 * or suffix is not detected, so add {@code @JsonAlias} with the old names before you deploy one.
 *
 * @param <S> the state: a record, or any other immutable type that Jackson can write and read. A state that would not
 *     come back equal is refused
 */
public interface Worker<S> {
    /**
     * Takes one turn, which may block, and returns the new state. After an exception, the worker keeps its state, and
     * the turn is retried with growing pauses.
     *
     * <p>The new state is committed exactly once. What the turn does elsewhere can happen twice, if an instance is lost
     * in the middle: pass {@link Turn#id} as an idempotency key.
     *
     * <p>If a proxy retries this method, as with {@code @Retryable}, all tries are one attempt. Dispatch undoes
     * {@link Turn#finish}, {@link Turn#next} and {@link Workers#afterTurn} of a failed try. It cannot undo them if you
     * retry inside this method.
     *
     * <p>Dispatch clears the MDC, the locale and the user of Spring Security between turns, but no other
     * {@code ThreadLocal}.
     *
     * <p>A turn that ignores the interrupt at its {@code timeout} still counts toward the {@code limit} of its kind. If
     * it then returns a state, that state is committed.
     *
     * <p>Turns leave a fifth of each HikariCP pool to the application. So a turn can wait before it takes its first
     * connection, and that wait does not count toward its {@code timeout}. Turns may always ask for a quarter of the
     * pool.
     */
    S turn(S state, Turn turn) throws Exception;

    /**
     * Returns when a worker in this state is due. Asked when it is enlisted, after each update and turn, and when
     * instances come and go, so it should be quick and free of side effects.
     *
     * <p>A failed turn is retried no later than the next scheduled one. If this method throws or the state is
     * unreadable, the retry waits for the full backoff.
     */
    default Schedule schedule(S state) {
        return Schedule.once();
    }
}
