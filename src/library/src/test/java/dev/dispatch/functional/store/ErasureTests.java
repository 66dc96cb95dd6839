package dev.dispatch.functional.store;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.http.MediaType;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.web.context.WebApplicationContext;

/** The steps by which the manual erases a customer. */
@Slow
class ErasureTests {
    private static final String API = "/dispatch/api/";
    private static final String EMAIL = "ada@example.org";
    private static final Customer BLANK = new Customer("");

    private static final List<String> TABLES =
            List.of("dispatch_workers", "dispatch_messages", "dispatch_keys", "dispatch_outbox");
    private static final List<String> ROUTES = List.of(
            "workers/customers/c1?ended=true",
            "workers/customers?status=ended",
            "kinds/customers",
            "kinds/customers/dead-letters");

    record Customer(String email) {}

    record Mail(String to, boolean bounces, String idempotencyKey) implements WorkerMessage<Customer> {}

    static class CustomerWorker implements Receiver<Customer, Mail> {
        @Override
        public Customer receive(Customer customer, Mail mail, Turn turn) {
            if (mail.bounces()) {
                throw new IllegalStateException("No mailbox " + mail.to());
            }
            return new Customer(mail.to());
        }
    }

    @EnableAutoConfiguration
    static class Shop {
        @Bean
        CustomerWorker customers() {
            return new CustomerWorker();
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @ParameterizedTest
    @DatabaseSource({"POSTGRESQL", "SQLITE"})
    void neitherTheStoreNorTheApiHasTheDataOfAnErasedCustomer(TestDatabase database, @TempDir Path folder) {
        var pool = dispatch.pool(database.createAsRecommended(folder));
        var instance = dispatch.application(Shop.class)
                .withWebServer()
                .storingIn(pool)
                .run("--dispatch.web.role=*", "--dispatch.workers.customers.max-attempts=1");
        Workers<Customer> customers = workers(instance, "customers");
        Copies copies = new Copies(new JdbcTemplate(pool), MockMvcTester.from((WebApplicationContext) instance));
        customers.enlist("c1", new Customer(EMAIL));
        customers.call("c1", new Mail(EMAIL, false, "m1"));
        customers.send("c1", new Mail(EMAIL, true, "m2"));
        await().until(() -> copies.places().contains("kinds/customers/dead-letters"));
        customers.pause("c1");
        customers.send("c1", new Mail(EMAIL, false, "m3"));

        customers.terminate("c1");
        await().until(copies::hasEnded);
        assertThat(copies.places())
                .contains("dispatch_workers", "dispatch_messages", "workers/customers/c1?ended=true");

        customers.enlist("c1", BLANK);
        customers.terminate("c1");
        assertThat(copies.api
                        .post()
                        .uri(API + "kinds/customers/dead-letters/discard")
                        .principal(() -> "operator")
                        .contentType(MediaType.APPLICATION_JSON)
                        .content("{\"name\": \"c1\", \"all\": true}"))
                .bodyJson()
                .isLenientlyEqualTo("{\"messages\": 2}");

        await().untilAsserted(() -> assertThat(copies.places()).isEmpty());
        assertThat(customers.findEnded("c1").orElseThrow().state()).isEqualTo(BLANK);
    }

    private record Copies(JdbcTemplate store, MockMvcTester api) {
        /** The tables and routes that have the customer's address in any column or field. */
        List<String> places() {
            Stream<String> tables = TABLES.stream()
                    .filter(table -> store.queryForList("SELECT * FROM " + table)
                            .toString()
                            .contains(EMAIL));
            return Stream.concat(tables, ROUTES.stream().filter(this::shows)).toList();
        }

        private boolean shows(String route) {
            var answer = api.get().uri(API + route).principal(() -> "operator").exchange();
            assertThat(answer).hasStatusOk();
            return new String(answer.getResponse().getContentAsByteArray(), StandardCharsets.UTF_8).contains(EMAIL);
        }

        boolean hasEnded() {
            return !store.queryForList("SELECT name FROM dispatch_workers WHERE ended_at IS NOT NULL")
                    .isEmpty();
        }
    }
}
