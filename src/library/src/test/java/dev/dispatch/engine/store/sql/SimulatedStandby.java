package dev.dispatch.engine.store.sql;

import static org.mockito.Mockito.mock;

import dev.dispatch.engine.store.sql.dialect.Dialects;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.function.Supplier;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowCallbackHandler;

/** Sends a simulated query through the store's real check of its server, which says that it is read-only. */
public final class SimulatedStandby {
    private SimulatedStandby() {}

    public static <T> T read(Supplier<T> query) {
        JdbcTemplate standby = new JdbcTemplate() {
            @Override
            public void query(String sql, RowCallbackHandler rows) {
                try {
                    rows.processRow(mock(ResultSet.class, call -> "on"));
                } catch (SQLException e) {
                    throw Dialects.POSTGRESQL.translate("The simulated store", e);
                }
            }
        };
        return Dialects.MYSQL.runOnPrimary(standby, jdbc -> query.get());
    }
}
