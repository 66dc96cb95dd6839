package com.example.ledger;

import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Profile;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerResponse;

/** An application in two versions, which are profiles. It books entries on accounts, and answers with its version. */
@SpringBootApplication
public class LedgerApplication {
    public static final String READY = "The ledger is ready";

    interface Account<A> {
        A book(String entry);

        A afterTurn();
    }

    record First(List<String> entries, int turns) implements Account<First> {
        @Override
        public First book(String entry) {
            return new First(plus(entries, entry), turns);
        }

        @Override
        public First afterTurn() {
            return new First(entries, turns + 1);
        }
    }

    /** Adds a field with the entries that this version has booked. */
    record Second(List<String> entries, int turns, List<String> audited) implements Account<Second> {
        @Override
        public Second book(String entry) {
            return new Second(plus(entries, entry), turns, plus(Objects.requireNonNullElse(audited, List.of()), entry));
        }

        @Override
        public Second afterTurn() {
            return new Second(entries, turns + 1, audited);
        }
    }

    public static void main(String[] args) {
        SpringApplication.run(LedgerApplication.class, args);
        System.out.println(READY);
    }

    @Bean("accounts")
    @Profile("first")
    Worker<First> firstAccounts() {
        return worker();
    }

    @Bean("accounts")
    @Profile("second")
    Worker<Second> secondAccounts() {
        return worker();
    }

    @Bean
    @Profile("first")
    RouterFunction<?> firstRoute(Workers<First> accounts) {
        return route("first", accounts, new First(List.of(), 0));
    }

    @Bean
    @Profile("second")
    RouterFunction<?> secondRoute(Workers<Second> accounts) {
        return route("second", accounts, new Second(List.of(), 0, List.of()));
    }

    private static <A extends Account<A>> Worker<A> worker() {
        return new Worker<>() {
            @Override
            public A turn(A account, Turn turn) {
                return account.afterTurn();
            }

            @Override
            public Schedule schedule(A account) {
                return Schedule.every(Duration.ofSeconds(1));
            }
        };
    }

    private static <A extends Account<A>> RouterFunction<?> route(String version, Workers<A> accounts, A empty) {
        return RouterFunctions.route()
                .POST("/{account}/{entry}", request -> {
                    String name = request.pathVariable("account");
                    accounts.enlist(name, empty);
                    accounts.update(name, account -> account.book(request.pathVariable("entry")));
                    return ServerResponse.ok().body(version);
                })
                .build();
    }

    static List<String> plus(List<String> entries, String entry) {
        return Stream.concat(entries.stream(), Stream.of(entry)).toList();
    }
}
