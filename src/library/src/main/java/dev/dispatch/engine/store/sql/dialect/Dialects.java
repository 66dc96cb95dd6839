package dev.dispatch.engine.store.sql.dialect;

import dev.dispatch.engine.store.sql.Dialect;

/** The databases that can hold a store. */
public final class Dialects {
    public static final Dialect SQLITE = new SqliteDialect();
    public static final Dialect POSTGRESQL = new PostgresqlDialect();
    public static final Dialect MYSQL = new MysqlDialect("mysql");
    public static final Dialect MARIADB = new MysqlDialect.Mariadb();
    public static final Dialect H2 = new H2Dialect();

    private Dialects() {}
}
