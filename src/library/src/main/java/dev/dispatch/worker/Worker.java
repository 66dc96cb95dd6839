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
 * @param <S> the state: a record, or any other immutable type that Jackson can write and read. A state that would not come back equal is refused
 */
public interface Worker<S> {
    /**
     * Takes one turn, which may block, and returns the new state. After an exception, the worker keeps its state, and the turn is retried with
     * growing pauses.
     *
     * <p>The new state is committed exactly once. What the turn does elsewhere can happen twice, if an instance is lost in the middle: pass
     * {@link Turn#id} as an idempotency key.
     */
    S turn(S state, Turn turn) throws Exception;

    /** Returns when a worker in this state is due. Asked when it is enlisted, after each update and turn, and when instances come and go, so it should be quick and free of side effects. */
    default Schedule schedule(S state) {
        return Schedule.once();
    }
}
