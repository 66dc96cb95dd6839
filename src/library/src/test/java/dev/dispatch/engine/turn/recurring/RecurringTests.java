package dev.dispatch.engine.turn.recurring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.testing.Refusals;
import dev.dispatch.worker.AutoConfigureTestWorkers;
import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Recurring;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.TestWorkers;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkerGaveUpEvent;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Jobs in a Spring test, with a manual clock. */
class RecurringTests {
    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(Workers.class);

    private final ApplicationContextRunner runner = new ApplicationContextRunner().withUserConfiguration(Kit.class);

    @AutoConfigureTestWorkers(start = "2027-01-01T00:00:00Z")
    static class Kit {}

    static class Reports {
        final List<String> runs = new ArrayList<>();

        @Recurring(every = "${every:}", cron = "${cron:0 30 2 * * *}", zone = "${zone:Europe/Berlin}", name = "${job:}")
        void sendDaily(Turn turn) {
            runs.add(turn.name() + " " + turn.dueAt());
        }
    }

    @Test
    void jobRunsOnItsScheduleWithoutAnyWorkerBean() {
        runner.withUserConfiguration(Reports.class).run(context -> {
            jobs(context).pass(Duration.ofDays(2));

            assertThat(context.getBean(Reports.class).runs)
                    .containsExactly(
                            "reports.sendDaily 2027-01-01T01:30:00Z", "reports.sendDaily 2027-01-02T01:30:00Z");
        });
    }

    @Test
    void placeholdersSetNameAndIntervalAndTheFirstRunIsAtOnce() {
        runner.withUserConfiguration(Reports.class)
                .withPropertyValues("cron=", "every=10m", "job=sync")
                .run(context -> {
                    jobs(context).pass(Duration.ofMinutes(15));

                    assertThat(context.getBean(Reports.class).runs)
                            .containsExactly("sync 2027-01-01T00:00:00Z", "sync 2027-01-01T00:10:00Z");
                });
    }

    @Test
    void dashDisablesAJob() {
        runner.withUserConfiguration(Reports.class)
                .withPropertyValues("cron=-")
                .run(context -> assertThat(jobs(context).stream()).isEmpty());
    }

    static class Failing {
        final List<WorkerGaveUpEvent> events = new ArrayList<>();

        @Recurring(every = "1d", name = "first")
        void first() throws IOException {
            throw new IOException("disk full");
        }

        @Recurring(every = "1d")
        @SuppressWarnings("DoNotCallSuggester") // the job is meant to fail
        static void secondJob() {
            throw new IllegalStateException("broken");
        }

        @EventListener
        void on(WorkerGaveUpEvent event) {
            events.add(event);
        }
    }

    @Test
    void jobGivesUpAfterItsOwnAttemptsAndRunsAgainAtItsNextTime() {
        runner.withUserConfiguration(Failing.class)
                .withPropertyValues(
                        "dispatch.workers.recurring.max-attempts=2",
                        "dispatch.recurring.failing.second-job.max-attempts=3")
                .run(context -> {
                    jobs(context).pass(Duration.ofHours(25));

                    List<WorkerGaveUpEvent> events = context.getBean(Failing.class).events;
                    assertThat(events)
                            .map(event -> event.name() + " " + event.attempts())
                            .containsExactly("first 2", "failing.secondJob 3", "first 2", "failing.secondJob 3");
                    assertThat(events.get(0).failure()).contains("disk full").doesNotContain("InvocationTarget");
                });
    }

    static class BadFirstRun {
        final List<Instant> attempts = new ArrayList<>();
        final List<WorkerGaveUpEvent> events = new ArrayList<>();

        @Recurring(every = "${every:}", cron = "${cron:}", zone = "UTC", name = "report")
        void report(Turn turn) throws IOException {
            attempts.add(turn.dueAt());
            if (turn.dueAt().equals(attempts.get(0))) {
                throw new IOException("The file of that day is broken");
            }
        }

        @EventListener
        void on(WorkerGaveUpEvent event) {
            events.add(event);
        }
    }

    @ParameterizedTest
    @CsvSource({"every=10s, PT10S", "every=1h, PT1H", "cron=0 0 2 * * *, P1D"})
    void failingRunIsRetriedUntilTheNextIsDueAndThenSkipped(String schedule, Duration period) {
        runner.withUserConfiguration(BadFirstRun.class)
                .withPropertyValues(schedule)
                .run(context -> {
                    jobs(context).pass(period.multipliedBy(5).dividedBy(2));

                    BadFirstRun job = context.getBean(BadFirstRun.class);
                    Instant first = job.attempts.get(0);
                    assertThat(job.attempts).startsWith(first, first);
                    assertThat(job.attempts.stream().distinct())
                            .containsExactly(first, first.plus(period), first.plus(period.multipliedBy(2)));
                    assertThat(job.events)
                            .singleElement()
                            .matches(event -> event.failure().contains("is broken"));
                });
    }

    @EnableTransactionManagement
    static class Transactions {
        @Bean
        PlatformTransactionManager transactionManager() {
            return new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
        }
    }

    static class WithClassProxy {
        @Transactional
        @Recurring(every = "1h")
        public void run(Turn turn) {
            assertThat(TransactionSynchronizationManager.isActualTransactionActive())
                    .isTrue();
            turn.next(Duration.ofDays(1));
        }
    }

    interface Task {
        void run(Turn turn);
    }

    static class WithInterfaceProxy extends WithClassProxy implements Task {}

    @Scope(value = "prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class WithScopedProxy extends WithClassProxy {}

    @Lazy
    static class WithLazyBean extends WithClassProxy {}

    @Test
    void jobsRunThroughTheirProxies() {
        runner.withUserConfiguration(
                        Transactions.class,
                        WithClassProxy.class,
                        WithInterfaceProxy.class,
                        WithScopedProxy.class,
                        WithLazyBean.class)
                .run(context -> {
                    jobs(context).pass(Duration.ZERO);

                    assertThat(jobs(context).stream())
                            .hasSize(4)
                            .allSatisfy(job -> assertThat(job.nextTurn()).isEqualTo("2027-01-02T00:00:00Z"));
                });
    }

    record Deposit(long cents) implements WorkerMessage<Long> {}

    static class Accounts implements Receiver<Long, Deposit> {
        @Override
        public Long receive(Long cents, Deposit deposit, Turn turn) {
            return cents + deposit.cents();
        }
    }

    @EnableResilientMethods
    static class Retries {}

    static class Interest {
        private final Workers<Long> accounts;
        private int tries;

        Interest(Workers<Long> accounts) {
            this.accounts = accounts;
        }

        @Transactional
        @Retryable(delay = 0)
        @Recurring(every = "1d", name = "interest")
        public void run(Turn turn) {
            accounts.afterTurn(turn).send("Ada", new Deposit(100));
            if (++tries < 3) {
                turn.finish();
                throw new IllegalStateException("Deadlock");
            }
        }
    }

    static class InterestWithInterface extends Interest implements Task {
        InterestWithInterface(Workers<Long> accounts) {
            super(accounts);
        }
    }

    @Scope(value = "prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class ScopedInterest extends Interest {
        ScopedInterest(Workers<Long> accounts) {
            super(accounts);
        }
    }

    record Bank(
            TestWorkers<Long> accounts,
            @Qualifier("recurring") Workers<?> jobs) {}

    @ParameterizedTest
    @ValueSource(classes = {Interest.class, InterestWithInterface.class, ScopedInterest.class})
    void onlyTheSuccessfulTryOfAJobCounts(Class<?> job) {
        runner.withUserConfiguration(Transactions.class, Retries.class, Accounts.class, Bank.class, job)
                .run(context -> {
                    Bank bank = context.getBean(Bank.class);
                    bank.accounts().enlist("Ada", 0L);
                    bank.accounts().pass(Duration.ofHours(1));

                    assertThat(bank.accounts().find("Ada").orElseThrow().state())
                            .isEqualTo(100);
                    assertThat(bank.jobs().find("interest")).isPresent();
                });
    }

    static class Sites implements Worker<String> {
        @Override
        public String turn(String state, Turn turn) {
            return state;
        }
    }

    record Client(
            Workers<?> only,
            List<Workers<?>> all,
            @Qualifier("recurring") Workers<?> jobs) {
        @Recurring(every = "1h")
        void sweep() {}
    }

    @Test
    void besideAnotherKindOnlyTheQualifierInjectsTheJobs() {
        runner.withUserConfiguration(Sites.class, Client.class).run(context -> {
            Client client = context.getBean(Client.class);

            assertThat(client.all()).containsExactly(client.only());
            assertThat(context.getBean(Workers.class)).isSameAs(client.only());
            assertThat(client.only().stream()).isEmpty();
            assertThat(client.jobs().pause("client.sweep")).isTrue();
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cron=                       | set either every or cron
            every=1h                    | set either every or cron
            cron=0 2 * * *              | must consist of 6 fields
            cron=${missing}             | Could not resolve placeholder 'missing'
            zone=Berlin                 | zone = "Berlin" must be a time zone
            cron=;every=5000            | every = "5000" needs a unit, as in 5000ms
            cron=;every=1M              | every = "1M" could mean minutes or months; write 1m
            cron=0 */90 * * * *         | use every instead of cron
            job=Nord  AG                | differs from its normal form 'Nord AG'
            cron=;every=0s              | every = "0s" must be
            cron=;every=often           | every = "often" must be
            dispatch.recurring-kind=a/b | dispatch.recurring-kind
            job=a;dispatch.recurring.a.timeout=soon | dispatch.recurring.a.timeout
            """)
    void invalidValueRefusesTheStart(String settings, String reason) {
        assertRefused(runner.withUserConfiguration(Reports.class).withPropertyValues(settings.split(";")), reason);
    }

    static class WithParameter {
        @Recurring(every = "1h")
        void run(String text) {}
    }

    static class AlsoScheduled {
        @Scheduled(fixedRate = 1)
        @Recurring(every = "1h")
        void run() {}
    }

    static class Asynchronous {
        @Async
        @Recurring(every = "1h")
        void run() {}
    }

    static class ScheduledTwice {
        @Scheduled(fixedRate = 1)
        @Scheduled(fixedRate = 2)
        @Recurring(every = "1h")
        void run() {}
    }

    @Async
    @Scope("prototype")
    static class AsynchronousSubclass extends WithClassProxy {}

    static class HiddenAsynchronousSubclass {
        @Bean
        WithClassProxy task() {
            return new AsynchronousSubclass();
        }
    }

    static class FinalOverride extends WithClassProxy {
        @Override
        public final void run(Turn turn) {}
    }

    static class HiddenFinalOverride {
        @Bean
        WithClassProxy task() {
            return new FinalOverride();
        }
    }

    static class Overloaded extends WithClassProxy {
        @Recurring(every = "1h")
        void run() {}
    }

    static class FinalBehindProxy extends WithClassProxy {
        @Recurring(every = "1h")
        final void other() {}
    }

    static class NotInInterface extends WithInterfaceProxy {
        @Recurring(every = "1h")
        void other() {}
    }

    static class Hidden {
        @Bean
        Task task() {
            return new WithInterfaceProxy();
        }
    }

    @Kind("recurring")
    static class SameKind extends Sites {
        @Recurring(every = "1h")
        void run() {}
    }

    static Stream<Arguments> invalidBeanRefusesTheStart() {
        return Stream.of(
                arguments(WithParameter.class, "no parameter, or one Turn"),
                arguments(AlsoScheduled.class, "remove @Scheduled"),
                arguments(Asynchronous.class, "use no @Async"),
                arguments(HiddenFinalOverride.class, "neither private nor final"),
                arguments(Overloaded.class, "also has the name 'overloaded.run'"),
                arguments(FinalBehindProxy.class, "neither private nor final"),
                arguments(NotInInterface.class, "add it to an interface"),
                arguments(Hidden.class, "declared as Task, which hides a @Recurring method"),
                arguments(SameKind.class, "set dispatch.recurring-kind"));
    }

    @ParameterizedTest
    @MethodSource
    void invalidBeanRefusesTheStart(Class<?> bean, String reason) {
        assertRefused(runner.withUserConfiguration(Transactions.class, bean), reason);
    }

    @ParameterizedTest
    @ValueSource(classes = {ScheduledTwice.class, AsynchronousSubclass.class, HiddenAsynchronousSubclass.class})
    @ExtendWith(OutputCaptureExtension.class)
    void jobThatAReleaseHasAcceptedRunsWithAWarning(Class<?> bean, CapturedOutput output) {
        runner.withUserConfiguration(Transactions.class, bean).run(context -> {
            jobs(context).pass(Duration.ofMinutes(1));
            assertThat(jobs(context).stream())
                    .singleElement()
                    .extracting(Status::nextTurn, InstanceOfAssertFactories.INSTANT)
                    .isAfterOrEqualTo(Instant.parse("2027-01-01T01:00:00Z"));
        });
        assertThat(output).containsOnlyOnce("can overlap");
    }

    private static void assertRefused(ApplicationContextRunner application, String reason) {
        application.run(context -> Refusals.assertRefused(context, reason));
    }

    private static TestWorkers<?> jobs(ApplicationContext context) {
        return context.getBean(TestWorkers.class);
    }
}
