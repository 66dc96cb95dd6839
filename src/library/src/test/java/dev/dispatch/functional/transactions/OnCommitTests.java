package dev.dispatch.functional.transactions;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.store.outbox.OutboxRelay;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ItemApplication;
import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.PostPersist;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostCommitInsertEventListener;
import org.hibernate.event.spi.PostInsertEvent;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Changes follow the transactions of Spring, by the outbox and by the callback. */
@ExtendWith(OutputCaptureExtension.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ParameterizedClass
@EnumSource
@SuppressWarnings("NullAway.Init") // set for each setup
@Slow
class OnCommitTests {

    enum Setup {
        JDBC,
        JPA,
        /** With a pool that has auto-commit off, so nothing is committed by chance. */
        MANUAL_COMMIT,
        JPA_WITH_MANUAL_COMMIT,
        NO_STORE
    }

    record Note(String text) {}

    /** Has an assigned id, so Hibernate inserts it only during the commit. */
    @Entity(name = "visits")
    static class Visit {
        @Id
        long id = System.nanoTime();

        transient Runnable onPersisted = () -> {};
        transient Runnable onCommitted = () -> {};

        @PostPersist
        void persisted() {
            onPersisted.run();
        }
    }

    static class PostCommitListener implements PostCommitInsertEventListener {
        @Override
        public boolean requiresPostCommitHandling(EntityPersister persister) {
            return true;
        }

        @Override
        public void onPostInsert(PostInsertEvent event) {
            ((Visit) event.getEntity()).onCommitted.run();
        }

        @Override
        public void onPostInsertCommitFailed(PostInsertEvent event) {}
    }

    @EnableAutoConfiguration
    static class Application {

        final Map<String, CompletableFuture<Boolean>> gates = new ConcurrentHashMap<>();
        final Map<String, Runnable> actions = new ConcurrentHashMap<>();
        final Queue<String> turns = new ConcurrentLinkedQueue<>();

        @Bean
        Worker<Note> notes() {
            return (note, turn) -> {
                turns.add(turn.name() + ":" + note.text());
                gates.getOrDefault(turn.name(), CompletableFuture.completedFuture(true))
                        .get();
                actions.getOrDefault(turn.name() + ":" + note.text(), () -> {}).run();
                if (note.text().equals("last")) {
                    turn.finish();
                }
                return note;
            };
        }
    }

    @Parameter
    Setup setup = Setup.JDBC;

    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(Workers.class);

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private JdbcTemplate store;
    private PlatformTransactionManager manager;
    private Application application;
    private Workers<Note> notes;

    @BeforeParameterizedClassInvocation(injectArguments = false)
    void start() {
        HikariDataSource pool = pool();
        pool.setAutoCommit(setup != Setup.MANUAL_COMMIT && setup != Setup.JPA_WITH_MANUAL_COMMIT);
        store = new JdbcTemplate(pool);
        manager = switch (setup) {
            case JPA, JPA_WITH_MANUAL_COMMIT -> jpa(pool);
            default -> new JdbcTransactionManager(pool);
        };
        ConfigurableApplicationContext context = (setup == Setup.NO_STORE
                        ? ItemApplication.in(dispatch)
                        : ItemApplication.in(dispatch).storingIn(pool))
                .sources(Application.class)
                .run();

        application = context.getBean(Application.class);
        notes = workers(context, "notes");
    }

    private HikariDataSource pool() {
        return dispatch.pool(PostgresqlServer.shared().createDatabase());
    }

    private PlatformTransactionManager jpa(DataSource pool) {
        LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
        factory.setDataSource(pool);
        factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        factory.setManagedTypes(PersistenceManagedTypes.of(Visit.class.getName()));
        store.execute("CREATE TABLE visits (id BIGINT PRIMARY KEY); COMMIT");
        factory.afterPropertiesSet();
        dispatch.closeLater(factory::destroy);
        factory.getNativeEntityManagerFactory()
                .unwrap(SessionFactoryImplementor.class)
                .getEventListenerRegistry()
                .appendListeners(EventType.POST_COMMIT_INSERT, new PostCommitListener());
        return new JpaTransactionManager(Objects.requireNonNull(factory.getObject()));
    }

    @AfterParameterizedClassInvocation(injectArguments = false)
    void stop() {
        dispatch.close();
    }

    private boolean hasOutbox() {
        return setup != Setup.NO_STORE;
    }

    /** One setup is enough, because the relay does not know which transaction manager wrote a row. */
    private boolean testsPaging() {
        return setup == Setup.JDBC;
    }

    private boolean isJpa() {
        return manager instanceof JpaTransactionManager;
    }

    /** Without JPA, a synchronization runs the callbacks of the entity. */
    private void persist(Visit visit) {
        if (!isJpa()) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    visit.onPersisted.run();
                }

                @Override
                public void afterCompletion(int status) {
                    visit.onCommitted.run();
                }
            });
            return;
        }
        SharedEntityManagerCreator.createSharedEntityManager(
                        Objects.requireNonNull(((JpaTransactionManager) manager).getEntityManagerFactory()))
                .persist(visit);
    }

    private void transaction(Propagation propagation, Consumer<TransactionStatus> body) {
        new TransactionTemplate(manager, new DefaultTransactionDefinition(propagation.value()))
                .executeWithoutResult(body);
    }

    private void commit(Runnable body) {
        transaction(Propagation.REQUIRED, status -> body.run());
    }

    private void enlist(String name) {
        notes.onCommit().enlist(name, new Note("first"));
    }

    private @Nullable String text(String name) {
        return notes.find(name).map(worker -> worker.state().text()).orElse(null);
    }

    private List<String> turns(String name) {
        return application.turns.stream()
                .filter(turn -> turn.startsWith(name + ":"))
                .map(turn -> turn.substring(name.length() + 1))
                .toList();
    }

    /** Waits until all committed rows are applied and saved. */
    private void settle() {
        await().until(() -> setup == Setup.NO_STORE
                || store.queryForList("SELECT id FROM dispatch_outbox").isEmpty());
    }

    @Test
    void workerBeginsWithTheCommitAndNotBefore(CapturedOutput log) {
        commit(() -> {
            enlist("Ada");
            transaction(Propagation.REQUIRES_NEW, inner -> enlist("Marker"));
            await().until(() -> !turns("Marker").isEmpty());
            assertThat(text("Ada")).isNull();
        });

        await().until(() -> turns("Ada").equals(List.of("first")));
        assertThat(log.toString()).doesNotContain("call onCommit()");
    }

    @Test
    void rollbackLeavesOnlyWhatAnInnerTransactionHasCommitted() {
        notes.enlist("Stays", new Note("first"));

        transaction(Propagation.REQUIRED, outer -> {
            store.execute("SELECT 1");
            enlist("Before");
            transaction(Propagation.REQUIRES_NEW, inner -> enlist("Inner"));
            notes.onCommit().put("After", new Note("first"));
            notes.onCommit().terminate("Stays");
            outer.setRollbackOnly();
        });

        settle();
        assertThat(Stream.of("Before", "Inner", "After", "Stays").filter(name -> text(name) != null))
                .containsExactly("Inner", "Stays");
    }

    @Test
    void rollbackToASavepointUndoesOnlyLaterChanges() {
        // Spring's manager for Hibernate has no savepoints of its own
        Consumer<Runnable> undone = body -> {
            if (isJpa()) {
                store.execute("SAVEPOINT point");
                body.run();
                store.execute("ROLLBACK TO point");
            } else {
                transaction(Propagation.NESTED, nested -> {
                    body.run();
                    nested.setRollbackOnly();
                });
            }
        };

        commit(() -> {
            undone.accept(() -> enlist("One"));
            enlist("Two");
            undone.accept(() -> enlist("Three"));
            enlist("Four");
        });

        settle();
        assertThat(Stream.of("One", "Two", "Three", "Four").filter(name -> text(name) != null))
                .containsExactly("Two", "Four");
    }

    @Test
    void changesOfANameKeepTheirOrder() {
        commit(() -> {
            enlist("Bo");
            notes.onCommit().terminate("Bo");
            notes.onCommit().put("Bo", new Note("second"));
            notes.onCommit().put("Bo", new Note("third"));
            enlist("Bo");
        });

        await().until(() -> turns("Bo").contains("third"));
        settle();
        assertThat(text("Bo")).isEqualTo("third");
        int before = turns("Bo").size();
        commit(() -> notes.onCommit().run("Bo"));
        await().until(() -> turns("Bo").size() > before);
    }

    @Test
    void changeWithoutTransactionIsMadeAtOnceButOvertakesNoCommit() {
        enlist("Now");
        assertThat(text("Now")).isEqualTo("first");

        for (int round = 0; round < 20; round++) {
            String name = "Gone" + round;
            commit(() -> enlist(name));
            notes.onCommit().terminate(name);
        }

        settle();
        assertThat(notes.stream().map(Status::name)).noneMatch(name -> name.startsWith("Gone"));
    }

    @Test
    void changeInACallbackOfTheTransactionIsMade() {
        commit(() -> {
            enlist("Early");
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean isReadOnly) {
                    enlist("BeforeCommit");
                }

                @Override
                public void afterCommit() {
                    enlist("AfterCommit");
                }

                @Override
                public void afterCompletion(int status) {
                    notes.onCommit().put("Early", new Note("completed"));
                    transaction(Propagation.REQUIRES_NEW, inner -> {
                        enlist("Undone");
                        inner.setRollbackOnly();
                    });
                }
            });
        });

        settle();
        assertThat(Stream.of("BeforeCommit", "AfterCommit", "Early", "Undone").map(this::text))
                .containsExactly("first", "first", "completed", null);
    }

    @Test
    void changeDuringTheCommitIsMade() {
        commit(() -> {
            if (isJpa()) {
                Visit visit = new Visit();
                visit.onPersisted = () -> enlist("Flushed");
                persist(visit);
            } else {
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCompletion() {
                        enlist("Flushed");
                    }
                });
            }
        });

        await().until(() -> turns("Flushed").equals(List.of("first")));
    }

    @Test
    void changeInAPostCommitListenerIsMade() {
        Visit visit = new Visit();
        visit.onPersisted = () -> enlist("Heard");
        visit.onCommitted = () -> notes.onCommit().put("Heard", new Note("second"));

        commit(() -> persist(visit));

        settle();
        assertThat(text("Heard")).isEqualTo("second");
    }

    @Test
    void changeInAFlushThatFailsIsUndone() {
        Visit visit = new Visit();
        visit.onPersisted = () -> {
            enlist("Unflushed");
            throw new IllegalStateException("refused");
        };

        assertThatThrownBy(() -> commit(() -> persist(visit))).hasStackTraceContaining("refused");

        settle();
        assertThat(text("Unflushed")).isNull();
    }

    @Test
    void changeInATransactionThatMustRollBackIsUndone() {
        transaction(Propagation.REQUIRED, outer -> {
            transaction(Propagation.REQUIRED, TransactionStatus::setRollbackOnly);
            enlist("Doomed");
            outer.setRollbackOnly();
        });

        settle();
        assertThat(text("Doomed")).isNull();
    }

    @Test
    void mistakesThrowAtTheCall() {
        commit(() -> {
            assertThatIllegalArgumentException().isThrownBy(() -> enlist("x".repeat(256)));
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> notes.onCommit().terminate(" "));
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> notes.onCommit().put("Large", new Note("x".repeat(100_000))))
                    .withMessageContaining("max-state");
        });
        TransactionTemplate readOnly = new TransactionTemplate(manager);
        readOnly.setReadOnly(true);

        assertThatIllegalStateException()
                .isThrownBy(() -> readOnly.executeWithoutResult(status -> enlist("Reader")))
                .withMessageContaining("read-only");
    }

    @Test
    void putWaitsForARunningTurnAndDelaysNoOtherWorker() {
        CompletableFuture<Boolean> gate = new CompletableFuture<>();
        application.gates.put("Busy", gate);
        enlist("Busy");
        await().until(() -> !turns("Busy").isEmpty());
        int puts = testsPaging() ? OutboxRelay.PAGE + 1 : hasOutbox() ? 2 : 1;

        CompletableFuture<Void> put = CompletableFuture.runAsync(
                () -> commit(() -> IntStream.rangeClosed(1, puts)
                        .forEach(each -> notes.onCommit().put("Busy", new Note("put " + each)))),
                new SimpleAsyncTaskExecutor());
        await().until(() -> put.isDone() || !hasOutbox());
        commit(() -> enlist("Other"));

        await().until(() -> !turns("Other").isEmpty());
        assertThat(text("Busy")).isEqualTo("first");
        gate.complete(true);
        await().until(() -> turns("Busy").contains("put " + puts));
    }

    @Test
    void turnThatPutsItsOwnWorkerSucceedsOrIsRefused() {
        application.actions.put(
                "Self:first", () -> commit(() -> notes.onCommit().put("Self", new Note("second"))));

        enlist("Self");

        await().until(() -> hasOutbox()
                ? turns("Self").contains("second")
                : String.valueOf(notes.find("Self").orElseThrow().lastFailure()).contains("within a turn"));
        notes.terminate("Self");
    }

    @Test
    void listenerAfterAnInnerTransactionOfAnotherManagerCommitsNoOuterOne() {
        TransactionTemplate other = new TransactionTemplate(new JdbcTransactionManager(pool()));

        transaction(Propagation.REQUIRED, outer -> {
            enlist("Outer");
            other.executeWithoutResult(inner ->
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCompletion(int status) {
                            enlist("Listener");
                        }
                    }));
            outer.setRollbackOnly();
        });

        settle();
        assertThat(Stream.of("Outer", "Listener").map(this::text)).containsExactly(null, "first");
    }

    @Test
    void changeInAServiceThatJoinsTheEndedTransactionIsMade() {
        commit(() -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                commit(() -> enlist("Joined"));
            }
        }));

        await().until(() -> turns("Joined").equals(List.of("first")));
    }

    @Test
    void largeTransactionRunsEachWorkerOnce() {
        int count = testsPaging() ? 2 * OutboxRelay.PAGE + 1 : 20;

        commit(() ->
                IntStream.range(0, count).forEach(each -> notes.onCommit().enlist("Mail " + each, new Note("last"))));

        settle();
        await().until(() -> notes.stream().noneMatch(worker -> worker.name().startsWith("Mail ")));
        assertThat(application.turns.stream().filter(turn -> turn.startsWith("Mail ")))
                .hasSize(count)
                .doesNotHaveDuplicates();
    }

    @Test
    void plainCallInAWritingTransactionIsRefused() {
        assertThatIllegalStateException()
                .isThrownBy(() -> commit(() -> notes.put("Plain", new Note("first"))))
                .withMessageContaining("use onCommit().put");

        assertThat(notes.find("Plain")).isEmpty();
    }
}
