package dev.dispatch.bench;

import java.util.Locale;

/**
 * A column of the report.
 *
 * @param key of the measurement
 * @param title with the unit
 * @param decimals number of decimals to show
 */
record Column(String key, String title, int decimals) {

    static final Column TURNS = new Column("turns", "turns/s", 0);
    static final Column LATE = new Column("p50", "late p50 ms", 1);
    static final Column JVMS = new Column("cores", "cores of the JVMs", 3);
    static final Column BUSIEST = new Column("busiest", "cores of the busiest JVM", 3);
    static final Column DATABASE = new Column("database", "cores of the database", 3);
    static final Column COMPILERS = new Column("compilers", "cores of compilers, not included", 3);

    String format(double value) {
        return String.format(Locale.ROOT, "%,." + decimals + "f", value);
    }

    /** Formats with three significant digits; whole numbers keep all of theirs. */
    static String plain(double value) {
        int decimals = value == Math.rint(value) || Math.abs(value) >= 100 ? 0 : Math.abs(value) >= 10 ? 1 : 2;
        return String.format(Locale.ROOT, "%,." + decimals + "f", value);
    }
}
