package dev.dispatch.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.ConnectException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.slf4j.MDC;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.autoconfigure.json.JsonTest;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.test.context.ContextConfiguration;

/** A slice, which neither scans for workers nor has the auto-configuration of Dispatch. */
@JsonTest(properties = "dispatch.workers.mails.retry-after=10m")
@ContextConfiguration(classes = AutoConfigureTestWorkersTests.Application.class)
@AutoConfigureTestWorkers(
        value = {AutoConfigureTestWorkersTests.ReminderWorker.class, AutoConfigureTestWorkersTests.Mails.class},
        start = "2027-01-01T00:00:00Z")
class AutoConfigureTestWorkersTests {
    private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

    /** Outlives the test methods, as the beans of a cached context do. */
    private static final List<UUID> notifiedTests = new ArrayList<>();

    static class Application {}

    record Reminder(Instant at) {}

    record Mail(@Nullable Instant sentAt) {}

    /** Injects its own workers, and those of another kind. */
    record ReminderWorker(
            Workers<Reminder> reminders, @Qualifier("mails") Workers<Mail> mails) implements Worker<Reminder> {
        @Override
        public Reminder turn(Reminder reminder, Turn turn) {
            mails.enlist(turn.name(), new Mail(null));
            reminders.terminate(turn.name());
            return reminder;
        }

        @Override
        public Schedule schedule(Reminder reminder) {
            return Schedule.at(reminder.at());
        }
    }

    static class Mails {
        @Bean
        Worker<Mail> mails() {
            return new Worker<>() {
                @Override
                public Mail turn(Mail mail, Turn turn) throws ConnectException {
                    if (turn.failingFor().compareTo(Duration.ofMinutes(1)) < 0
                            && turn.name().equals("Bob")) {
                        throw new ConnectException();
                    }
                    return new Mail(turn.dueAt());
                }

                @Override
                public Schedule schedule(Mail mail) {
                    return mail.sentAt() == null ? Schedule.once() : Schedule.never();
                }
            };
        }
    }

    private final TestWorkers<Reminder> reminders;
    private final TestWorkers<Mail> mails;

    @Autowired
    AutoConfigureTestWorkersTests(TestWorkers<Reminder> reminders, TestWorkers<Mail> mails) {
        this.reminders = reminders;
        this.mails = mails;
    }

    @RepeatedTest(2)
    void kindsShareAClockAndEachTestStartsAnew() {
        Instant tomorrow = START.plus(Duration.ofDays(1));
        assertThat(reminders.now()).isEqualTo(START);
        assertThat(mails.stream()).isEmpty();
        reminders.enlist("Ada", new Reminder(tomorrow));

        reminders.pass(Duration.ofDays(30));

        assertThat(reminders.find("Ada")).isEmpty();
        assertThat(mails.find("Ada").orElseThrow().state().sentAt()).isEqualTo(tomorrow);
        assertThat(MDC.get("worker.name")).isNull();
    }

    @RepeatedTest(2)
    void watchesEndWithTheirTest() {
        UUID test = UUID.randomUUID();
        notifiedTests.clear();
        mails.watch("Ada", found -> notifiedTests.add(test));
        mails.enlist("Ada", new Mail(null));

        mails.pass(Duration.ZERO);

        assertThat(notifiedTests).containsExactly(test, test);
    }

    @Test
    void anAspectCanSubclassTheBeanOfTheInstances(@Autowired WorkerInstances instances) {
        ProxyFactory aspect = new ProxyFactory(instances);
        aspect.setProxyTargetClass(true);

        assertThat(((WorkerInstances) aspect.getProxy()).names()).isEqualTo(instances.names());
    }

    @Test
    void oneInstanceOwnsAllWorkers(@Autowired WorkerInstances instances) {
        mails.enlist("Ada", new Mail(null));

        assertThat(instances.names()).containsExactly(instances.ownName());
        assertThat(mails.find("Ada").map(Status::instance)).contains(instances.ownName());
    }

    @Test
    void settingsOfTheKindApply() {
        mails.enlist("Bob", new Mail(null));

        mails.pass(Duration.ofMinutes(3));
        assertThat(mails.find("Bob").orElseThrow().lastFailure()).isEqualTo("java.net.ConnectException");
        mails.pass(Duration.ofMinutes(20));
        assertThat(mails.find("Bob").orElseThrow().lastFailure()).isNull();
    }

    @Test
    void wholeApplicationStartsNoEngineAndKeepsItsOwnBeans() {
        new ApplicationContextRunner()
                .withUserConfiguration(Mails.class, WholeApplication.class)
                .run(application -> {
                    assertThat(application).doesNotHaveBean("workerEngine").hasSingleBean(Mails.class);
                    assertThat(application).getBean(Workers.class).isInstanceOf(TestWorkers.class);
                });
    }

    @EnableAutoConfiguration
    @AutoConfigureTestWorkers(Mails.class)
    static class WholeApplication {}
}
