package dev.dispatch.starter;

import static dev.dispatch.starter.PatternsCluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.starter.PatternsCluster.Served;
import dev.dispatch.testing.Nightly;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Runs all patterns through a kill of one instance, and a kill of all. The checks compare the states of the workers
 * with the requests that the simulated systems have logged.
 */
@Nightly
class PatternsIT {
    private static final int KILLS = 2;
    private static final int EXPORTS = 200;
    private static final int MAILS = 10_000;
    private static final int PAGES = 150;
    private static final int UNITS = 1000;
    private static final int LATE_ORDERS = 100;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path folder;

    @AutoClose
    private final PatternsCluster cluster = new PatternsCluster(folder);

    private final List<String> trips = new ArrayList<>();
    private final Map<String, Instant> dueNotes = new HashMap<>();
    private final List<String> cancelledNotes = new ArrayList<>();
    private final List<String> orders = new ArrayList<>();

    /** All ids have the same length, because the search for an inbox also finds longer names. */
    private int nextFarReminder = 100_000;

    @Test
    void patternsKeepTheirGuaranteesThroughKills() throws Exception {
        Maven.packageExample("patterns", folder);
        cluster.start();
        letOrdersTimeOut();
        requestExports();
        cluster.post("/batches/news?size=" + MAILS);
        cluster.post("/audits/ledger?pages=" + PAGES);

        startShortWork();
        cluster.killOne();
        int mails = cluster.served("mail news").size();
        patiently().until(() -> cluster.served("mail news").size() > mails + 500);
        startShortWork();
        cluster.steer("stocks", "resume", "coffee");
        order("tea");
        cluster.killAll();
        assertThat(cluster.served("report news"))
                .as("a report before the last kill")
                .isEmpty();
        cluster.start();

        assertLimit();
        assertJoin();
        assertSagas();
        assertDelayedMessages();
        assertLongTask();
        assertNoStockIsLost();
        patiently()
                .until(() -> cluster.get("/dispatch/api/workers/alarms")
                        .get("content")
                        .isEmpty());
    }

    /** The stock of coffee stays paused, so that a kill can meet its late replies. */
    private void letOrdersTimeOut() {
        for (String item : List.of("tea", "coffee")) {
            patiently().untilAsserted(() -> cluster.post("/stocks/%s?delivery=1&units=%d".formatted(item, UNITS)));
        }
        cluster.steer("stocks", "pause", "coffee");
        for (int i = 0; i < LATE_ORDERS; i++) {
            order("coffee");
        }
        patiently()
                .until(() -> orders.stream()
                        .allMatch(name -> phaseOf("/orders/" + name).equals("TIMED_OUT")));
    }

    /** Repeats the request until it succeeds, so that the test knows all orders. */
    private void order(String item) {
        String name = item + "-" + orders.size();
        patiently().untilAsserted(() -> cluster.post("/orders/%s?item=%s&units=1".formatted(name, item)));
        orders.add(name);
    }

    /** Pauses Acme meanwhile, so that its backlog does not depend on the speed of the machine. */
    private void requestExports() {
        patiently().untilAsserted(() -> cluster.post("/tenants/Acme/exports?id=broken&report=broken"));
        cluster.steer("tenants", "pause", "Acme");
        for (int i = 0; i < EXPORTS + 10; i++) { // the last ten are repeats
            cluster.post("/tenants/Acme/exports?id=%d&report=%<d".formatted(i % EXPORTS));
        }
        cluster.post("/tenants/Acme/exports?id=unwanted&report=unwanted");
        cluster.steer("tenants", "resume", "Acme");
        String unwanted = cluster.get("/tenants/Acme").get("prefix").asString() + (EXPORTS + 1);
        patiently().untilAsserted(() -> cluster.get("/dispatch/api/workers/exports/" + unwanted));
        cluster.steer("exports", "pause", unwanted);
        cluster.post("/tenants/Bakery/exports?id=1&report=bread");
    }

    /**
     * Starts trips, reminders and orders until the first trip cancels, so that a kill meets them in different steps.
     */
    private void startShortWork() {
        int first = trips.size();
        patiently().until(() -> {
            String name = UUID.randomUUID().toString();
            cluster.post("/trips/%s?destination=Venice".formatted(name));
            trips.add(name);
            moveReminder("moved-" + name);
            cluster.post("/carts/%d?user=Ada&remindAt=2099-01-01T00:00:00Z".formatted(trips.size()));
            cluster.post("/carts/%d/order".formatted(trips.size()));
            raceReminder("raced-" + name, trips.size() % 2 * 500);
            changeFarReminders();
            order("coffee");
            order("tea");
            return phaseOf("/trips/" + trips.get(first)).startsWith("CANCEL");
        });
    }

    private void moveReminder(String name) {
        Instant due = Instant.now().plusSeconds(3);
        remind(name, due.plusSeconds(3600));
        cluster.post("/reminders/%s/move?to=%s".formatted(name, due));
        dueNotes.put(name, due);
    }

    private void raceReminder(String name, int millis) {
        Instant due = Instant.now().plusMillis(millis);
        remind(name, due);
        if (cluster.post("/reminders/%s/cancel".formatted(name))
                .get("phase")
                .asString()
                .equals("SENT")) {
            dueNotes.put(name, due);
        } else {
            cancelledNotes.add(name);
        }
    }

    private void remind(String name, Instant due) {
        cluster.post("/reminders/%s?user=%<s&text=Hello&at=%s".formatted(name, due));
    }

    /** The job runs each second, and looks 3 s ahead. */
    private void changeFarReminders() {
        Instant now = Instant.now();
        dueNotes.put("far-" + remindFar(now.plusSeconds(5)), now.plusSeconds(5));
        moveFarReminder(now.plusSeconds(3600), now.plusSeconds(1));
        moveFarReminder(now.plusSeconds(2), now.plusSeconds(6));

        Instant due = Instant.now().plusMillis(trips.size() % 2 * 500L);
        int raced = remindFar(due);
        if (cluster.post("/far-reminders/%d/cancel".formatted(raced)).asBoolean()) {
            cancelledNotes.add("far-" + raced);
        } else {
            dueNotes.put("far-" + raced, due);
        }
    }

    private void moveFarReminder(Instant from, Instant to) {
        int id = remindFar(from);
        boolean moved =
                cluster.post("/far-reminders/%d/move?to=%s".formatted(id, to)).asBoolean();
        dueNotes.put("far-" + id, moved ? to : from);
    }

    private int remindFar(Instant due) {
        int id = nextFarReminder++;
        cluster.post("/far-reminders/%d?user=far-%<d&text=Hello&at=%s".formatted(id, due));
        return id;
    }

    private void assertLimit() throws IOException {
        // Only the paused export keeps its place, until it is terminated
        JsonNode holders = patiently().until(() -> cluster.get("/tenants/Acme").get("holders"), all -> all.size() == 1);
        cluster.steer("exports", "terminate", holders.get(0).asString());
        patiently().until(() -> cluster.get("/tenants/Acme").get("holders").isEmpty());

        assertThat(phaseOf("/tenants/Acme/exports?id=broken")).isEqualTo("FAILED");
        assertThat(cluster.get("/tenants/Acme/exports?id=unwanted")
                        .get("terminated")
                        .asBoolean())
                .isTrue();
        assertThat(IntStream.range(0, EXPORTS))
                .map(id -> phaseOf("/tenants/Acme/exports?id=" + id))
                .containsOnly("DONE");

        List<Served> exports = cluster.served("export Acme");
        assertServed(exports, IntStream.range(0, EXPORTS), 3 * KILLS);
        assertThat(exports.stream()
                        .mapToLong(export -> runningAt(export.start(), exports))
                        .max())
                .hasValue(3);
        assertThat(cluster.served("export Bakery").get(0).start())
                .isBefore(exports.get(EXPORTS - 3).start());
    }

    private static long runningAt(Instant time, List<Served> requests) {
        return requests.stream()
                .filter(request ->
                        !request.start().isAfter(time) && request.end().isAfter(time))
                .count();
    }

    private void assertJoin() throws IOException {
        patiently().until(() -> cluster.get("/batches/news").get("reported").asBoolean());
        BitSet bounced = new BitSet();
        IntStream.range(0, MAILS).filter(recipient -> recipient % 500 == 13).forEach(bounced::set);

        List<Served> mails = cluster.served("mail news");
        assertServed(mails, IntStream.range(0, MAILS).filter(recipient -> !bounced.get(recipient)), 100 * KILLS);
        assertThat(cluster.served("report news")).singleElement().satisfies(report -> {
            assertThat(report.detail()).isEqualTo(bounced.toString());
            assertThat(report.start()).isAfter(mails.getLast().end());
        });
    }

    private void assertSagas() throws IOException {
        for (String trip : trips) {
            patiently().until(() -> phaseOf("/trips/" + trip).equals("CANCELLED"));
            String references = cluster.get("/trips/" + trip).get("id").asString() + "-\\w+";
            List<Served> bookings = cluster.served("book " + references);
            List<Served> cancellations = cluster.served("cancel " + references);

            assertThat(String.join("", details(bookings))).matches("(flight)+(hotel)+(car)+");
            assertThat(String.join("", details(cancellations))).matches("(car)+(hotel)+(flight)+");
            assertThat(bookings)
                    .allMatch(booking ->
                            booking.end().isBefore(cancellations.get(0).start()));
        }
    }

    private void assertDelayedMessages() {
        dueNotes.forEach((name, due) -> patiently().untilAsserted(() -> {
            JsonNode inbox =
                    cluster.get("/dispatch/api/workers/inboxes/" + name).get("state");
            assertThat(inbox.get("notes").asInt()).as(name).isOne();
            assertThat(Instant.parse(inbox.get("sentAt").asString())).isAfterOrEqualTo(due);
        }));
        IntStream.rangeClosed(1, trips.size())
                .forEach(cart -> patiently()
                        .untilAsserted(() ->
                                assertThat(phaseOf("/reminders/cart:" + cart)).isEqualTo("CANCELLED")));
        for (String name : cancelledNotes) {
            assertThat(cluster.get("/dispatch/api/workers/inboxes?search=" + name)
                            .get("content"))
                    .isEmpty();
        }
    }

    private void assertLongTask() throws IOException {
        patiently().until(() -> cluster.get("/audits/ledger").get("pagesDone").asInt() == PAGES);

        assertThat(cluster.get("/audits/ledger").get("cents").asInt())
                .isEqualTo(100 * IntStream.range(0, PAGES).sum());
        assertServed(cluster.served("read ledger"), IntStream.range(0, PAGES), KILLS);
    }

    private void assertNoStockIsLost() {
        patiently()
                .until(() -> cluster.get("/dispatch/api/workers/orders")
                        .get("content")
                        .isEmpty());
        assertThat(orders).map(name -> phaseOf("/orders/" + name)).containsOnly("CONFIRMED", "TIMED_OUT");
        assertThat(orders.subList(0, LATE_ORDERS))
                .map(name -> phaseOf("/orders/" + name))
                .containsOnly("TIMED_OUT");

        for (String item : List.of("tea", "coffee")) {
            long sold = orders.stream()
                    .filter(name ->
                            name.startsWith(item) && phaseOf("/orders/" + name).equals("CONFIRMED"))
                    .count();
            patiently()
                    .untilAsserted(() -> assertThat(
                                    cluster.get("/stocks/" + item).get("units").asLong())
                            .as(item)
                            .isEqualTo(UNITS - sold));
        }
    }

    private static void assertServed(List<Served> requests, IntStream numbers, int maxRepeats) {
        List<Integer> expected = numbers.boxed().toList();
        assertThat(details(requests).stream()
                        .map(Integer::valueOf)
                        .distinct()
                        .sorted()
                        .toList())
                .isEqualTo(expected);
        assertThat(requests.size() - expected.size()).as("repeats").isLessThanOrEqualTo(maxRepeats);
    }

    private static List<String> details(List<Served> requests) {
        return requests.stream().map(Served::detail).toList();
    }

    private String phaseOf(String path) {
        return cluster.get(path).get("phase").asString();
    }
}
