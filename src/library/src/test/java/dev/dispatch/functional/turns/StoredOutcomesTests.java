package dev.dispatch.functional.turns;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ItemApplication;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Ended;
import dev.dispatch.worker.GiveUpHandler;
import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

@Slow
class StoredOutcomesTests {
    private static final String FAILURE = "Gave up after 1 attempt: IOException: Refused";

    @Kind("mails")
    static class Mails implements GiveUpHandler<String> {
        final AtomicInteger attempts = new AtomicInteger();
        final AtomicInteger handlers = new AtomicInteger();
        final CountDownLatch restart = new CountDownLatch(1);

        @Override
        public String turn(String state, Turn turn) throws IOException {
            attempts.incrementAndGet();
            throw new IOException("Refused");
        }

        @Override
        public String giveUp(String state, String failure, Turn turn) throws InterruptedException {
            handlers.incrementAndGet();
            if (state.equals("slow")) {
                restart.await();
            }
            turn.finish();
            return "bounced";
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final Mails bean = new Mails();

    @ParameterizedTest
    @DatabaseSource({"POSTGRESQL"})
    void endsAndAnInterruptedHandlerOutliveARestart(TestDatabase database, @TempDir Path folder) {
        HikariDataSource pool = dispatch.pool(database.create(folder));
        Ended<String> bounced;
        try (ConfigurableApplicationContext first = start(pool)) {
            Workers<String> mails = mailsOf(first);
            mails.enlist("Ada", "quick");
            mails.enlist("Bob", "slow");
            mails.enlist("Cy", "slow");
            await().until(() ->
                    bean.handlers.get() == 3 && mails.findEnded("Ada").isPresent());
            mails.terminate("Cy");

            bounced = mails.findEnded("Ada").orElseThrow();
            assertThat(bounced).isEqualTo(new Ended<>("Ada", "bounced", bounced.at(), false, FAILURE));
            assertThat(first.getBean(MeterRegistry.class)
                            .get("dispatch.workers.handled.give.ups")
                            .tag("kind", "mails")
                            .counter()
                            .count())
                    .isOne();
        }
        bean.restart.countDown();
        // A start loads the ends of the last hour, and only the store has older ones
        Duration age = Duration.ofHours(2);
        new JdbcTemplate(pool).update("UPDATE dispatch_workers SET ended_at = ended_at - ?", age.toMillis());

        try (ConfigurableApplicationContext second = start(pool)) {
            Workers<String> mails = mailsOf(second);
            await().untilAsserted(() ->
                    assertThat(mails.findEnded("Bob").map(Ended::lastFailure)).contains(FAILURE));
            assertThat(bean.attempts).hasValue(3);
            assertThat(mails.findEnded("Ada"))
                    .contains(new Ended<>("Ada", "bounced", bounced.at().minus(age), false, FAILURE));
            assertThat(mails.findEnded("Cy").map(Ended::terminated)).contains(true);
            assertThat(mails.findEnded("Di")).isEmpty();

            new JdbcTemplate(pool).update("UPDATE dispatch_workers SET finished = NULL WHERE name = 'Cy'");
            assertThat(mails.findEnded("Cy")).as("an end of unknown cause").isEmpty();

            new JdbcTemplate(pool).execute("ALTER TABLE dispatch_workers RENAME TO away");
            assertThatThrownBy(() -> mails.findEnded("Di")).isInstanceOf(WorkersUnavailableException.class);
            new JdbcTemplate(pool).execute("ALTER TABLE away RENAME TO dispatch_workers");
        }
    }

    private ConfigurableApplicationContext start(DataSource pool) {
        return ItemApplication.in(dispatch)
                .storingIn(pool)
                .beans(context -> context.registerBean("mails", Mails.class, () -> bean))
                .properties("dispatch.workers.mails.max-attempts=1", "spring.lifecycle.timeout-per-shutdown-phase=3s")
                .run();
    }

    private static Workers<String> mailsOf(ConfigurableApplicationContext instance) {
        return workers(instance, "mails");
    }
}
