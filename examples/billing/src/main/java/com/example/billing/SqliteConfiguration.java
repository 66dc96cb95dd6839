package com.example.billing;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.jdbc.support.SQLExceptionTranslator;

/**
 * Lets Spring recognize a violated constraint on SQLite, which reports no standard SQL state. PostgreSQL does not need
 * this class.
 */
@Configuration
@Profile("default")
class SqliteConfiguration {
    private static final int SQLITE_CONSTRAINT = 19;

    @Bean
    SQLExceptionTranslator sqliteExceptionTranslator() {
        return (task, sql, e) ->
                e.getErrorCode() == SQLITE_CONSTRAINT ? new DataIntegrityViolationException(task, e) : null;
    }
}
