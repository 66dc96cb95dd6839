package dev.dispatch.worker;

/**
 * Takes the turns of one kind of workers. Declare it as a Spring bean, whose name is the name of the kind unless it has a {@link Kind}:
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
 * <p>Different workers run in parallel, so the bean must be thread-safe. The attempts of one worker overlap only after a freeze or a
 * network split.
 *
 * <p>For states, Dispatch overrides the settings of the mapper that would lose information. So a {@code BigDecimal} keeps
 * its scale, a time keeps its zone, and an empty list does not become null. Your own format or serializer may truncate a
 * time, but must not round a number.
 *
 * <p>An {@code Optional} that is null comes back empty. A field of type {@code Object} can hold only the types of JSON. A
 * {@code Long} in such a field can come back as an {@code Integer}, so cast it to {@code Number}.
 *
 * @param <S> the state: a record, or any other immutable type that Jackson can write and read. A state that would not come back equal is refused
 */
public interface Worker<S> {
    /**
     * Takes one turn, which may block, and returns the new state. After an exception, the worker keeps its state, and the turn is retried with
     * growing pauses.
     *
     * <p>The new state is committed exactly once. What the turn does elsewhere can happen twice, if an instance is lost in the middle: pass
     * {@link Turn#id} as an idempotency key.
     *
     * <p>If a proxy retries this method, as with {@code @Retryable}, all tries are one attempt. Dispatch undoes
     * {@link Turn#finish}, {@link Turn#next} and {@link Workers#afterTurn} of a failed try. It cannot undo them if you retry
     * inside this method.
     *
     * <p>Dispatch clears the MDC, the locale and the user of Spring Security between turns, but no other {@code ThreadLocal}.
     * A turn that ignores the interrupt at its {@code timeout} still counts toward the {@code limit} of its kind.
     */
    S turn(S state, Turn turn) throws Exception;

    /**
     * Returns when a worker in this state is due. Asked when it is enlisted, after each update and turn, and when instances
     * come and go, so it should be quick and free of side effects.
     *
     * <p>A failed turn is retried no later than the next scheduled one. If this method throws or the state is unreadable, the
     * retry waits for the full backoff.
     */
    default Schedule schedule(S state) {
        return Schedule.once();
    }
}
