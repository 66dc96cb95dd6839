package dev.dispatch.engine.store.sql.dialect;

import dev.dispatch.engine.store.sql.Dialect;
import java.sql.SQLException;
import java.util.Optional;
import java.util.regex.Pattern;

/** Tells a refused login from an outage, which drivers and poolers report with the same SQL states. */
public final class LoginRefusal {
    private static final int MYSQL_TOO_MANY_CONNECTIONS = 1040;

    /**
     * PgBouncer has one state for all its errors, also for a full pool or a server that is down. It does not translate
     * its messages.
     */
    private static final Pattern REFUSED_BY_POOLER = Pattern.compile(
            "(?i)auth(entication)? failed|no such (user|database)|login rejected|bouncer config error|SSL required|unsupported startup parameter");

    private LoginRefusal() {}

    /** The refusal among a failure and its causes. A pool reports it as the cause of a timeout. */
    public static Optional<SQLException> in(SQLException failure) {
        SQLException refusal = null;
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof SQLException sql && isRefusal(sql)) {
                refusal = sql;
            }
        }
        return Optional.ofNullable(refusal);
    }

    private static boolean isRefusal(SQLException failure) {
        return switch (String.valueOf(failure.getSQLState())) {
            case "28000", "28P01" -> true;
            // The timeout of HikariCP has the state of its cause, but not always the code
            case "08004" ->
                failure.getErrorCode() != MYSQL_TOO_MANY_CONNECTIONS && !(failure.getCause() instanceof SQLException);
            case "08P01" -> REFUSED_BY_POOLER.matcher(Dialect.message(failure)).find();
            default -> failure.getCause() instanceof ClassNotFoundException; // a plugin that the URL names
        };
    }
}
