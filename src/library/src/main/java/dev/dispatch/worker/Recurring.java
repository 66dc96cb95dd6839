package dev.dispatch.worker;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method of a bean on a schedule, at one instance of the cluster. The method has no parameter, or a
 * {@link Turn}.
 *
 * <pre><code>
 * &#64;Recurring(name = "report", cron = "${report.cron:0 30 2 * * *}", zone = "Europe/Berlin")
 * void report(Turn turn) {
 *     mails.sendReport(turn.dueAt());
 * }
 * </code></pre>
 *
 * <p>Each such job is a worker of the kind {@code recurring}. So a run is retried after an exception, and repeated if
 * its instance is lost. The console runs and pauses jobs. To do that from code, inject {@code @Qualifier("recurring")
 * Workers<?> jobs}, and call {@code jobs.run("report")}, {@code pause} or {@code resume}. A job that is terminated or
 * finishes is enlisted again within about 30 seconds.
 *
 * <p>A run is interrupted after one hour. {@code dispatch.recurring.<name>.timeout} changes that for one job, and
 * {@code dispatch.workers.recurring.timeout} for all. The same holds for {@code max-attempts}, {@code retry-after} and
 * {@code max-retry-after}.
 *
 * <p>Set either {@link #every} or {@link #cron}. All values can have placeholders, but no SpEL. The schedule
 * {@code "-"} disables the job.
 *
 * <p>Any instance can own a job, and the job waits while its owner lacks the method. So in a rolling deploy, a new job
 * may start only when the old instances have stopped. For the same reason, disable a job at all instances or at none.
 *
 * <p>If a deploy changes the schedule, a missed run is dropped, unless it is also due by the new schedule. A failed run
 * is still retried. If no instance has the method any more, the job is terminated. But an application without any job
 * leaves the stored jobs alone, because they may belong to another application.
 *
 * <p>The method must return only when its work is done. So the start is refused if it is {@code @Async} or a Kotlin
 * {@code suspend} function, or returns a future or a publisher. The start is also refused if the method has
 * {@code @Scheduled}, if it is private or final in a bean with a proxy, or if two jobs have the same name.
 *
 * <p>Dispatch finds jobs in the declared types of the beans. If the return type of a {@code @Bean} method hides a job,
 * Dispatch refuses the bean when Spring creates it. That is at the start, unless the bean is lazy or no singleton.
 *
 * <p>A job skips a failing run if its next run is due before the retry. With {@code max-attempts}, it skips the run
 * only after that many attempts. The job does not pause, because one bad night must not stop all later nights.
 *
 * <p>To start a job of Spring Batch, make {@link Turn#id} a job parameter, and look up the last execution with these
 * parameters. If it is completed, return. If it is still running, a kill has left it behind, so pass it to
 * {@code JobOperator.recover}. Then start the job, and throw unless it completes. Spring Batch cannot tell a killed
 * execution from one on a frozen instance, so its steps must tolerate an overlap.
 *
 * <p>Two applications that share a store need different kinds for their jobs, so set {@code dispatch.recurring-kind} in
 * one of them. Otherwise the start of the second one is refused.
 *
 * <p>The method may be {@code @Transactional} or {@code @Retryable}. The pause of a job survives a deploy.
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface Recurring {
    /**
     * An interval with its unit, such as {@code 10m} or {@code PT10M}. A new job runs at once; see
     * {@link Schedule#every}.
     */
    String every() default "";

    /** A cron expression of Spring, such as {@code 0 30 2 * * *}; see {@link Schedule#cron}. */
    String cron() default "";

    /** The time zone of {@link #cron}; by default that of the JVM. */
    String zone() default "";

    /**
     * The name of the job; by default the names of the bean and the method, such as {@code reports.sendDaily}. A
     * renamed job is a new one, without the history and the pause of the old one.
     */
    String name() default "";
}
