package dev.dispatch.faults;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.testing.PostgresqlServer;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

/** An application with messages, in a process of its own. The settings below {@code pool} configure its HikariCP. */
@EnableAutoConfiguration
@Import({Accounts.class, Documents.class, AccountCalls.class})
class AccountApplication {
    public static void main(String[] arguments) {
        HarnessPipe.run(
                AccountApplication.class,
                (context, call, words) -> context.getBean(AccountCalls.class).answer(call, words),
                arguments);
    }

    @Bean
    HikariDataSource pool(Environment environment) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(environment.getRequiredProperty("url"));
        pool.setDriverClassName(FaultyDriver.class.getName());
        pool.setUsername(PostgresqlServer.USER);
        pool.setPassword(PostgresqlServer.PASSWORD);
        pool.setMaximumPoolSize(4);
        Binder.get(environment).bind("pool", Bindable.ofInstance(pool));
        return pool;
    }
}
