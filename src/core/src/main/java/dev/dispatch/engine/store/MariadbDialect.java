package dev.dispatch.engine.store;

/** MariaDB 10.6 and later. Its scripts name another collation than those of MySQL. */
final class MariadbDialect extends MysqlDialect {
    MariadbDialect() {
        super("mariadb");
    }

    /** MariaDB has no alias for the new row, and MySQL has deprecated this function. */
    @Override
    String onDuplicateKey(String assignments) {
        return " ON DUPLICATE KEY UPDATE " + assignments.replaceAll("excluded\\.(\\w+)", "VALUES($1)");
    }
}
