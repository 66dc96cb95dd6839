package dev.dispatch.bench.messages;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.bench.peer.PeerMember;
import dev.dispatch.bench.peer.PeerOptions;
import dev.dispatch.bench.peer.PeerServer;
import dev.dispatch.bench.peer.TurnMetrics;
import dev.dispatch.bench.workers.DispatchInstance;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.json.JsonMapper;

/**
 * The process of an instance of {@code bench/run messages}. It has several named {@link Bank}s, which share a warm-up.
 */
public final class MessagesPeer implements Callable<Integer>, PeerMember {

    public static final String PLAIN = "plain";
    public static final String PIPELINED = "pipelined";
    public static final int ACCOUNTS = Callers.ACCOUNTS;

    /** The connections of an instance of Dispatch, as by default in Spring Boot. */
    public static final int DISPATCH_POOL = 10;

    /** The pools that plain rows try. */
    public static final List<Integer> ROW_POOLS = List.of(1, 2, 4, 8, 16, 32);

    private final JsonMapper json = new JsonMapper();
    private final Map<String, Callers> callersByBank = new LinkedHashMap<>();

    @Mixin
    private final PeerOptions options = new PeerOptions();

    @Option(names = "--rows", description = "Plain rows instead of Dispatch")
    private boolean isRows;

    @Option(names = "--database", required = true, description = "JDBC URL, with the user")
    private String url = "";

    public static void main(String[] args) {
        int status = new CommandLine(new MessagesPeer()).execute(args);
        if (status != 0) {
            System.exit(status);
        }
    }

    @Override
    public Integer call() throws IOException {
        Executor threads = Executors.newCachedThreadPool();
        Map<String, Bank> banks = isRows ? rows() : DispatchBank.start(options, pool(DISPATCH_POOL));
        banks.forEach((name, bank) -> callersByBank.put(
                name,
                new Callers(bank, threads, options.index(), options.members().size())));
        PeerServer.create(options, this, new TurnMetrics())
                .answer("/banks", () -> json.writeValueAsString(banks.keySet()))
                .reply("/load", load -> json.writeValueAsString(run(json.readValue(load, Load.class))))
                .reply("/handled", bank -> Long.toString(callers(bank).bank().handled()))
                .reply(
                        "/deposits",
                        bank -> json.writeValueAsString(callers(bank).deposits()))
                .reply(
                        "/accounts",
                        bank -> json.writeValueAsString(callers(bank).bank().accounts()))
                .start();
        return 0;
    }

    private Map<String, Bank> rows() {
        Map<String, Bank> banks = new LinkedHashMap<>();
        ROW_POOLS.forEach(size -> banks.put("pool of " + size, new RowsBank(pool(size), "pool_" + size)));
        return banks;
    }

    private HikariDataSource pool(int size) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(size);
        return pool;
    }

    private Outcome run(Load load) {
        return callers(load.bank()).run(load.shape(), Duration.ofMillis(load.millis()));
    }

    private Callers callers(String bank) {
        return Objects.requireNonNull(callersByBank.get(bank), bank);
    }

    @Override
    public boolean isReady() {
        return isRows || DispatchInstance.isReady(options.members().size());
    }

    @Override
    public void enlist(int from, int count) {
        callersByBank.values().forEach(callers -> callers.bank().open(from, count));
    }
}
