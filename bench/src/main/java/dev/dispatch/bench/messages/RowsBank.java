package dev.dispatch.bench.messages;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Plain rows of PostgreSQL. A deposit locks the row of its account, and inserts its key into a second table. */
final class RowsBank implements Bank {

    /** The free space in each page lets an update skip the index. The index on the time is for expiring old keys. */
    private static final String TABLES = """
            CREATE TABLE accounts (
                id int PRIMARY KEY, cents bigint NOT NULL, last_key text NOT NULL, out_of_order bigint NOT NULL
            ) WITH (fillfactor = 70);
            CREATE TABLE keys (account int, key text COLLATE "C", at timestamptz NOT NULL, PRIMARY KEY (account, key));
            CREATE INDEX ON keys (at)
            """;

    private static final String FIND = "SELECT * FROM accounts WHERE id = ?";

    private final JdbcTemplate jdbc;
    private final TransactionTemplate transactions;
    private final LongAdder handled = new LongAdder();

    /** Creates the tables in a new schema, which all connections of the pool then use. */
    RowsBank(HikariDataSource pool, String schema) {
        pool.setSchema(schema);
        this.jdbc = new JdbcTemplate(pool);
        this.transactions = new TransactionTemplate(new DataSourceTransactionManager(pool));
        jdbc.execute("CREATE SCHEMA " + schema);
        jdbc.execute(TABLES);
    }

    @Override
    public void open(int from, int count) {
        jdbc.update("INSERT INTO accounts SELECT generate_series(?, ?), 0, '', 0", from, from + count - 1);
    }

    @Override
    public Account call(Deposit deposit) {
        return Objects.requireNonNull(transactions.execute(transaction -> apply(deposit)));
    }

    @Override
    public void send(Deposit deposit) {
        call(deposit);
    }

    @Override
    public void sendInTransaction(List<Deposit> deposits) {
        transactions.executeWithoutResult(transaction -> deposits.forEach(this::apply));
    }

    private Account apply(Deposit deposit) {
        Account before = select(FIND + " FOR UPDATE", deposit.account());
        int newKeys = jdbc.update(
                "INSERT INTO keys VALUES (?, ?, now()) ON CONFLICT DO NOTHING", deposit.account(), deposit.key());
        if (newKeys == 0) {
            return before;
        }
        Account after = before.plus(deposit.key(), deposit.predecessors());
        jdbc.update(
                "UPDATE accounts SET cents = ?, last_key = ?, out_of_order = ? WHERE id = ?",
                after.cents(),
                after.lastKey(),
                after.outOfOrder(),
                deposit.account());
        handled.increment();
        return after;
    }

    @Override
    public long handled() {
        return handled.sum();
    }

    @Override
    public Account find(int account) {
        return select(FIND, account);
    }

    private Account select(String query, int account) {
        return Objects.requireNonNull(jdbc.queryForObject(query, (row, index) -> read(row), account));
    }

    @Override
    public Map<Integer, Account> accounts() {
        return jdbc.query("SELECT * FROM accounts", (row, index) -> Map.entry(row.getInt("id"), read(row))).stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private static Account read(ResultSet row) throws SQLException {
        return new Account(row.getLong("cents"), row.getString("last_key"), row.getLong("out_of_order"));
    }
}
