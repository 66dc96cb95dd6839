package dev.dispatch.bench.messages;

import dev.dispatch.bench.peer.PeerOptions;
import dev.dispatch.bench.workers.DispatchInstance;
import dev.dispatch.worker.Pipelined;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A kind of Dispatch with a worker for each account. */
final class DispatchBank implements Bank {

    private final Workers<Account> workers;
    private final Accounts receiver;
    private final TransactionTemplate transactions;

    @SuppressWarnings("unchecked") // each kind has this state
    private DispatchBank(ApplicationContext spring, String kind, DataSource database) {
        this.workers = spring.getBean(kind + "Workers", Workers.class);
        this.receiver = spring.getBean(kind, Accounts.class);
        this.transactions = new TransactionTemplate(new DataSourceTransactionManager(database));
    }

    /**
     * Starts an instance, and returns its kinds by name. The pipelined kind is left out if the build lacks the
     * annotation.
     */
    static Map<String, Bank> start(PeerOptions options, DataSource database) {
        ApplicationContext spring = DispatchInstance.run(options, database, context -> {
            context.registerBean(MessagesPeer.PLAIN, Accounts.class, Accounts::new);
            context.registerBean(MessagesPeer.PIPELINED, PipelinedAccounts.class, PipelinedAccounts::new);
        });
        Map<String, Bank> kinds = new LinkedHashMap<>();
        kinds.put(MessagesPeer.PLAIN, new DispatchBank(spring, MessagesPeer.PLAIN, database));
        // The JVM ignores an annotation whose class is missing
        if (PipelinedAccounts.class.getDeclaredAnnotations().length > 0) {
            kinds.put(MessagesPeer.PIPELINED, new DispatchBank(spring, MessagesPeer.PIPELINED, database));
        }
        return kinds;
    }

    @Override
    public boolean isTimeout(RuntimeException failure) {
        return failure instanceof WorkersUnavailableException;
    }

    @Override
    public void open(int from, int count) {
        workers.enlist(IntStream.range(from, from + count)
                .boxed()
                .collect(Collectors.toMap(DispatchBank::name, account -> Account.EMPTY)));
    }

    @Override
    public Account call(Deposit deposit) {
        return workers.call(name(deposit.account()), Message.of(deposit));
    }

    @Override
    public void send(Deposit deposit) {
        workers.send(name(deposit.account()), Message.of(deposit));
    }

    @Override
    public void sendInTransaction(List<Deposit> deposits) {
        transactions.executeWithoutResult(transaction ->
                deposits.forEach(deposit -> workers.onCommit().send(name(deposit.account()), Message.of(deposit))));
    }

    @Override
    public void pause(int account) {
        workers.pause(name(account));
    }

    @Override
    public void resume(int account) {
        workers.resume(name(account));
    }

    @Override
    public long handled() {
        return receiver.handled.sum();
    }

    @Override
    public Account find(int account) {
        return workers.find(name(account)).orElseThrow().state();
    }

    @Override
    public Map<Integer, Account> accounts() {
        return workers.stream().collect(Collectors.toMap(worker -> Integer.valueOf(worker.name()), Status::state));
    }

    private static String name(int account) {
        return Integer.toString(account);
    }

    /** Differs from {@link Deposit} so that plain rows run without Dispatch on the class path. */
    record Message(String idempotencyKey, long predecessors) implements WorkerMessage<Account> {

        static Message of(Deposit deposit) {
            return new Message(deposit.key(), deposit.predecessors());
        }
    }

    static class Accounts implements Receiver<Account, Message> {
        private final LongAdder handled = new LongAdder();

        @Override
        public Account receive(Account account, Message message, Turn turn) {
            handled.increment();
            return account.plus(message.idempotencyKey(), message.predecessors());
        }
    }

    @Pipelined
    static final class PipelinedAccounts extends Accounts {}
}
