package dev.dispatch.worker;

import dev.dispatch.engine.testkit.TestWorkersRegistrar;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Import;

/**
 * Gives a Spring test a {@link TestWorkers} as the {@link Workers} of each {@link Worker} bean, and starts no instance.
 * Works in slices, and with {@code @SpringBootTest}:
 *
 * <pre><code>
 * &#64;WebMvcTest(VisitController.class)
 * &#64;AutoConfigureTestWorkers(ReminderWorker.class)
 * class VisitControllerTests {
 *     &#64;Autowired TestWorkers&lt;Reminder&gt; reminders;
 * }
 * </code></pre>
 *
 * <p>All kinds share one clock. After each test method, the clock and the workers return to where they were before it,
 * and the watches that it has opened are closed.
 *
 * <p>Beans can inject that clock as a {@link java.time.Clock}. It replaces each bean that is a system clock, such as
 * {@code Clock.systemUTC()}, and keeps the zone of that bean. A fixed, mocked or custom clock stays as it is.
 *
 * <p>{@code @DataJpaTest} rolls each test back, so the changes of {@link Workers#onCommit} do not happen. To commit,
 * use {@code TestTransaction.flagForCommit()} and {@code TestTransaction.end()}.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@Import(TestWorkersRegistrar.class)
public @interface AutoConfigureTestWorkers {
    /** Workers, or configurations that declare them, to add as beans. Slices do not scan for them. */
    Class<?>[] value() default {};

    /** Where the clock starts, such as {@code 2027-01-01T00:00:00Z}; by default at the time when the context starts. */
    String start() default "";
}
