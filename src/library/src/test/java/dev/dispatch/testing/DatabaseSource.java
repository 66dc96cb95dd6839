package dev.dispatch.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.params.provider.ArgumentsSource;

/**
 * The arguments of a parameterized test or class that runs on several databases. Each row runs in the {@link Suite} of
 * its database: H2 and SQLite are quick, PostgreSQL and MySQL slow, and MariaDB nightly. No row runs in a cheaper suite
 * than that of its test.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ArgumentsSource(DatabaseRows.class)
public @interface DatabaseSource {

    /** Rows of arguments, which are separated by {@code |}. The first argument is the database. */
    String[] value() default {"POSTGRESQL", "MYSQL", "MARIADB", "H2", "SQLITE"};
}
