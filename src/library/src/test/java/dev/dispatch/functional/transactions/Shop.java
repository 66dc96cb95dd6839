package dev.dispatch.functional.transactions;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.InstanceBuilder;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.transaction.UserTransaction;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.hibernate.dialect.H2Dialect;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A running application with notes as its workers, and with transactions by JDBC or JPA. */
final class Shop {

    enum Variant {
        USUAL,
        WITHOUT_STORE,
        REACTIVE
    }

    record Note(String text) {}

    record Append(@Nullable String idempotencyKey) implements WorkerMessage<Note> {}

    /** A note takes a turn when it is run, or if its text is "due". */
    @Kind("notes")
    static class Notes implements Receiver<Note, Append> {
        final Map<String, Consumer<Turn>> scripts = new ConcurrentHashMap<>();

        @Override
        public Note receive(Note note, Append append, Turn turn) {
            return new Note(note.text() + "+");
        }

        @Override
        public Note turn(Note note, Turn turn) {
            scripts.getOrDefault(turn.name(), _ -> {}).accept(turn);
            return new Note("turned");
        }

        @Override
        public Schedule schedule(Note note) {
            return note.text().equals("due") ? Schedule.once() : Schedule.never();
        }
    }

    record Completed(Runnable reaction) {}

    static class Service {
        @Transactional("manager")
        public void join(Runnable code) {
            code.run();
        }

        @Transactional(value = "manager", readOnly = true)
        public void read(Runnable code) {
            code.run();
        }

        @Transactional(value = "manager", propagation = Propagation.REQUIRES_NEW)
        public void beginNew(Runnable code) {
            code.run();
        }

        @Transactional(value = "manager", propagation = Propagation.NOT_SUPPORTED)
        public void suspend(Runnable code) {
            code.run();
        }

        @Transactional(value = "manager", propagation = Propagation.SUPPORTS)
        public void support(Runnable code) {
            code.run();
        }

        @TransactionalEventListener(phase = TransactionPhase.AFTER_COMPLETION)
        public void on(Completed event) {
            event.reaction().run();
        }
    }

    @EnableAutoConfiguration
    @EnableTransactionManagement(proxyTargetClass = true)
    static class Application {}

    /** A transaction of JTA without any resource. */
    private static final class EmptyTransaction implements UserTransaction {
        private volatile int status = jakarta.transaction.Status.STATUS_NO_TRANSACTION;

        @Override
        public void begin() {
            status = jakarta.transaction.Status.STATUS_ACTIVE;
        }

        @Override
        public void commit() {
            status = jakarta.transaction.Status.STATUS_NO_TRANSACTION;
        }

        @Override
        public void rollback() {
            status = jakarta.transaction.Status.STATUS_NO_TRANSACTION;
        }

        @Override
        public void setRollbackOnly() {
            status = jakarta.transaction.Status.STATUS_MARKED_ROLLBACK;
        }

        @Override
        public int getStatus() {
            return status;
        }

        @Override
        public void setTransactionTimeout(int seconds) {}
    }

    final boolean isJpa;
    final Workers<Note> notes;
    final Service service;
    final PlatformTransactionManager manager;
    final PlatformTransactionManager otherManager;
    final PlatformTransactionManager jtaManager;
    final ConfigurableApplicationContext instance;

    private final DataSource source;
    private final String url;
    private final boolean hasStore;

    Shop(
            DispatchExtension dispatch,
            String url,
            DataSource source,
            boolean isJpa,
            Variant variant,
            String... arguments) {
        this.url = url;
        this.source = source;
        this.isJpa = isJpa;
        this.hasStore = variant != Variant.WITHOUT_STORE;
        InstanceBuilder builder = dispatch.application(Application.class)
                .apart()
                .sources(Notes.class, Service.class)
                .properties("dispatch.workers.notes.max-attempts=1")
                .beans(beans -> addManagers(beans, variant));
        instance = (hasStore ? builder.storingIn(source) : builder).run(arguments);
        notes = workers(instance, "notes");
        service = instance.getBean(Service.class);
        manager = instance.getBean("manager", PlatformTransactionManager.class);
        otherManager = instance.getBean("otherManager", PlatformTransactionManager.class);
        jtaManager = instance.getBean("jtaManager", PlatformTransactionManager.class);
    }

    private void addManagers(GenericApplicationContext beans, Variant variant) {
        if (isJpa) {
            beans.registerBean("jpa", LocalContainerEntityManagerFactoryBean.class, this::jpa);
        }
        beans.registerBean(
                "manager",
                PlatformTransactionManager.class,
                () -> isJpa
                        ? new JpaTransactionManager(beans.getBean(EntityManagerFactory.class))
                        : new JdbcTransactionManager(source));
        beans.registerBean(
                "otherManager",
                PlatformTransactionManager.class,
                () -> new JdbcTransactionManager(TestDatabase.connect("jdbc:h2:mem:")));
        beans.registerBean(
                "jtaManager",
                PlatformTransactionManager.class,
                () -> new JtaTransactionManager(new EmptyTransaction()));
        if (variant == Variant.REACTIVE) { // late and lazy, because its methods need Reactor
            beans.addBeanFactoryPostProcessor(
                    _ -> beans.registerBean(ReactiveTransactionManager.class, bean -> bean.setLazyInit(true)));
        }
    }

    private LocalContainerEntityManagerFactoryBean jpa() {
        LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
        factory.setDataSource(source);
        factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        factory.setManagedTypes(PersistenceManagedTypes.of());
        // Hibernate itself has no dialect for SQLite. Any dialect serves without entities
        factory.setJpaPropertyMap(Map.of(
                "hibernate.dialect", H2Dialect.class.getName(), "hibernate.boot.allow_jdbc_metadata_access", false));
        return factory;
    }

    boolean isSqlite() {
        return url.startsWith("jdbc:sqlite:");
    }

    /** Runs code in a listener, when the present transaction has ended. */
    void listen(Runnable code) {
        instance.publishEvent(new Completed(code));
    }

    void afterQuery(Runnable code) {
        new JdbcTemplate(source).queryForList("SELECT 1");
        code.run();
    }

    /** Reads outside of a transaction, and keeps the connection: with JPA as open-in-view does. */
    void holdingConnection(Runnable code) {
        if (!isJpa) {
            service.support(() -> afterQuery(code));
            return;
        }
        EntityManagerFactory factory = instance.getBean(EntityManagerFactory.class);
        try (EntityManager entities = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(entities));
            entities.createNativeQuery("SELECT 1").getSingleResult();
            code.run();
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
    }

    /** Runs code in the turn of a new worker, and waits until that turn has succeeded or has failed on purpose. */
    void inTurn(String name, boolean succeeds, Consumer<Turn> code) {
        instance.getBean(Notes.class)
                .scripts
                .put(
                        name,
                        code.andThen(_ -> assertThat(succeeds)
                                .withFailMessage("On purpose")
                                .isTrue()));
        notes.enlist(name, new Note("due"));
        Status<Note> outcome = await().until(
                        () -> notes.find(name).orElseThrow(),
                        status -> status.lastFailure() != null
                                || status.state().text().equals("turned"));
        assertThat(String.valueOf(outcome.lastFailure())).contains(succeeds ? "null" : "On purpose");
        if (hasStore) {
            await().untilAsserted(() -> assertThat(inStore(name)).contains(succeeds ? "turned" : "due, paused"));
        }
    }

    /** The names in the outbox, as the transaction of this thread sees them. */
    List<@Nullable String> outbox() {
        return hasStore
                ? new JdbcTemplate(source).queryForList("SELECT name FROM dispatch_outbox", String.class)
                : List.of();
    }

    /** Describes a worker as {@link #inStore} does, but an ended one is absent. */
    String inMemory(String name) {
        return notes.find(name)
                .map(worker -> worker.state().text()
                        + (worker.paused() ? ", paused" : "")
                        + (worker.nextTurn() == null ? "" : ", due"))
                .orElse("absent");
    }

    /** Describes the row of a worker: "absent", "ended", or its text with a note of a pause. Empty without a store. */
    Optional<String> inStore(String name) {
        if (!hasStore) {
            return Optional.empty();
        }
        return new JdbcTemplate(source)
                        .query(
                                "SELECT state, paused, ended_at FROM dispatch_workers WHERE name = ?",
                                (row, _) -> row.getObject("ended_at") != null
                                        ? "ended"
                                        : row.getString("state").replaceAll(".*\"(.*)\"}", "$1")
                                                + (row.getBoolean("paused") ? ", paused" : ""),
                                name)
                        .stream()
                        .findAny()
                        .or(() -> Optional.of("absent"));
    }
}
