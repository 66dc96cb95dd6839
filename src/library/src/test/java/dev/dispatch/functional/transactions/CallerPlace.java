package dev.dispatch.functional.transactions;

import static org.assertj.core.api.Assertions.contentOf;
import static org.mockito.Mockito.mockStatic;

import java.io.File;
import java.util.List;
import java.util.stream.Stream;
import org.mockito.MockedStatic;
import org.springframework.test.context.transaction.TestTransaction;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A place from which a program calls its workers, with its row in the table of {@code transactions.md}. */
enum CallerPlace {
    NOWHERE("outside of a transaction"),
    WITH_HELD_CONNECTION("outside of a transaction"),
    WRITING("in a writing transaction on the database of the store"),
    OTHER_DATABASE("in a writing transaction on another database, or of JTA"),
    JTA("in a writing transaction on another database, or of JTA"),
    OTHER_DATABASE_IN_A_LISTENER("in a writing transaction on another database, or of JTA"),
    WITHOUT_STORE("in a writing transaction, without a store", Shop.Variant.WITHOUT_STORE),
    READ_ONLY("in a read-only transaction"),
    SUSPENDED("in a method that suspends the transaction"),
    LISTENER("in a listener after the commit"),
    LISTENER_AFTER_A_SERVICE("in a listener after the commit"),
    LISTENER_THAT_SUSPENDS("in a listener after the commit"),
    LISTENER_IN_A_SERVICE("in a listener after the commit"),
    LISTENER_IN_A_SERVICE_WITHOUT_STORE("in a listener after the commit", Shop.Variant.WITHOUT_STORE),
    LISTENER_OF_OTHER_DATABASE("in a listener after the commit"),
    AFTER_COMMIT_CALLBACK("in a listener after the commit"),
    SERVICE_IN_A_NEW_TRANSACTION("in a new transaction inside that listener"),
    TEMPLATE_IN_A_LISTENER("in a new transaction inside that listener"),
    TEST("in a `@Transactional` test"),
    REACTIVE("outside of a JDBC or JPA transaction, in an application with reactive ones", Shop.Variant.REACTIVE);

    final String row;
    final Shop.Variant variant;

    CallerPlace(String row) {
        this(row, Shop.Variant.USUAL);
    }

    CallerPlace(String row, Shop.Variant variant) {
        this.row = row;
        this.variant = variant;
    }

    /** The rows of the table, each with its cells. */
    static List<List<String>> table() {
        return contentOf(new File("docs/library/transactions.md"))
                .lines()
                .dropWhile(line -> !line.startsWith("| the caller is |"))
                .takeWhile(line -> line.startsWith("|"))
                .skip(2)
                .map(line -> Stream.of(line.substring(1).split("\\|"))
                        .map(String::strip)
                        .toList())
                .toList();
    }

    String cell(int column) {
        return table().stream()
                .filter(cells -> cells.getFirst().equals(row))
                .findAny()
                .orElseThrow()
                .get(column);
    }

    boolean locksSqlite() {
        return this == READ_ONLY || this == SUSPENDED || this == TEST;
    }

    /** Runs code here. {@code commits} is the outcome of the place's transaction, if that can roll back. */
    void enter(Shop shop, boolean commits, Runnable code) {
        Shop.Service service = shop.service;
        switch (this) {
            case NOWHERE, REACTIVE -> code.run();
            case WITH_HELD_CONNECTION -> shop.holdingConnection(code);
            case WRITING, WITHOUT_STORE -> transact(shop.manager, commits, code);
            // The query binds a connection to the database of the store, which nobody commits
            case OTHER_DATABASE -> transact(shop.otherManager, commits, () -> shop.afterQuery(code));
            case JTA -> transact(shop.jtaManager, commits, () -> shop.afterQuery(code));
            case OTHER_DATABASE_IN_A_LISTENER ->
                LISTENER.enter(shop, true, () -> transact(shop.otherManager, commits, code));
            case READ_ONLY -> service.read(() -> end(commits, code));
            case SUSPENDED -> transact(shop.manager, commits, () -> service.suspend(code));
            case LISTENER -> transact(shop.manager, commits, () -> shop.listen(code));
            case LISTENER_AFTER_A_SERVICE ->
                LISTENER.enter(shop, commits, () -> {
                    service.join(() -> {});
                    code.run();
                });
            case LISTENER_THAT_SUSPENDS -> LISTENER.enter(shop, commits, () -> service.suspend(code));
            case LISTENER_IN_A_SERVICE, LISTENER_IN_A_SERVICE_WITHOUT_STORE ->
                LISTENER.enter(shop, commits, () -> service.join(code));
            case LISTENER_OF_OTHER_DATABASE -> transact(shop.otherManager, commits, () -> shop.listen(code));
            case AFTER_COMMIT_CALLBACK -> transact(shop.manager, true, () -> afterCommit(code));
            case SERVICE_IN_A_NEW_TRANSACTION ->
                listenerThatMayWrite(shop)
                        .enter(shop, true, () -> service.beginNew(() -> end(commits, () -> service.join(code))));
            case TEMPLATE_IN_A_LISTENER ->
                listenerThatMayWrite(shop).enter(shop, true, () -> transact(shop.manager, commits, code));
            case TEST -> {
                try (MockedStatic<TestTransaction> test = mockStatic()) {
                    test.when(TestTransaction::isActive).thenReturn(true);
                    transact(shop.manager, commits, code);
                }
            }
        }
    }

    /** A listener that holds the lock of SQLite cannot begin a transaction there. */
    private static CallerPlace listenerThatMayWrite(Shop shop) {
        return shop.isSqlite() && !shop.isJpa ? LISTENER_OF_OTHER_DATABASE : LISTENER;
    }

    private static void transact(PlatformTransactionManager manager, boolean commits, Runnable code) {
        TransactionTemplate transaction = new TransactionTemplate(manager);
        transaction.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        transaction.executeWithoutResult(status -> {
            code.run();
            if (!commits) {
                status.setRollbackOnly();
            }
        });
    }

    private static void end(boolean commits, Runnable code) {
        code.run();
        if (!commits) {
            TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
        }
    }

    static void afterCommit(Runnable code) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                code.run();
            }
        });
    }
}
