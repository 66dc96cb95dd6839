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
 *   <li>Jackson 3 writes an enum constant as its {@code toString()}. If that method returns a label, pin the stored
 *       text with {@code @JsonProperty}, so that you can reword the label.
 *   <li>The annotations and the {@code JsonNode} of {@code com.fasterxml.jackson.databind} belong to Jackson 2. Use
 *       those of {@code tools.jackson.databind}. For Lombok's {@code @Jacksonized}, add
 *       {@code lombok.jacksonized.jacksonVersion += 3} to {@code lombok.config}.
 *   <li>Kotlin needs {@code jackson-module-kotlin}. For {@code kotlin.time.Duration}, declare a {@code KotlinModule}
 *       bean with {@code KotlinFeature.UseJavaDurationConversion}.
 * </ul>
 *
 * <p>For states, Dispatch overrides the settings of the mapper that would lose information. So a {@code BigDecimal}
 * keeps its scale, a time keeps its zone, and an empty list does not become null. Your own format or serializer may
 * truncate a time, but must not round a number.
 *
 * <h2>Deploys</h2>
 *
 * <p>An instance preserves the fields that only another version knows, also with {@code ignoreUnknown}. These fields
 * stay with their object. An object inside the state is the same if it is unchanged, or if it has the same unique
 * {@code id} and subtype. In a map, its key serves as its {@code id}, unless a turn moves a value there from another
 * key or field. An {@code id} that is empty, zero or a small negative number does not count.
 *
 * <p>If an object without an {@code id} changes, or if one disappears while another one appears, the instance cannot
 * tell whether they are the same. The attempt then waits without counting, as long as any instance has another version
 * of the state's type. Versions differ if the fields or constants of that type differ, at any depth and in its declared
 * subtypes. If no other version runs, the instance drops the fields, and logs that with the worker's name.
 *
 * <p>An unknown enum constant is read as the {@code @JsonEnumDefaultValue}, if the mapper or the field enables
 * {@code READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE}. A primitive reads null as 0 or false, if the mapper disables
 * {@code FAIL_ON_NULL_FOR_PRIMITIVES}. The stored value stays until the field changes, or {@link Workers#put} replaces
 * the state. If several keys of a map are read as the default, the worker sees only the value of the last one.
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
     * {@link Turn#finish}, {@link Turn#next}, {@link Turn#snooze} and {@link Workers#afterTurn} of a failed try. It
     * cannot undo them if you retry inside this method.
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
