package com.example.patterns;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.patterns.RequestReply.Order;
import com.example.patterns.RequestReply.Place;
import com.example.patterns.RequestReply.Restock;
import com.example.patterns.RequestReply.Stock;
import com.example.patterns.TenantDeletion.Deletion;
import dev.dispatch.worker.AutoConfigureTestWorkers;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.TestWorkers;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest(classes = {RequestReply.class, TenantDeletion.class})
@AutoConfigureTestWorkers
class TenantDeletionTests {
    @Autowired
    TestWorkers<Order> orders;

    @Autowired
    TestWorkers<Stock> stocks;

    @Autowired
    TestWorkers<Deletion> deletions;

    @Test
    void lateReplyOfASharedStockBringsNoOrderBack() {
        stocks.call("tea", new Restock("delivery-1", 5));
        orders.call("17:1", new Place("tea", 1));
        orders.pass(Duration.ZERO);
        stocks.pause("tea");
        orders.call("7:1", new Place("tea", 3));

        deletions.onCommit().enlist("7", new Deletion());
        deletions.pass(Duration.ofHours(1));
        stocks.resume("tea");

        assertDeleted("7");
        assertThat(stocks.find("tea").map(Status::state)).contains(new Stock(4));
        assertThat(orders.findEnded("17:1")).isPresent();
    }

    /** The deletion competes with an order, in each sequence of six events. */
    @Test
    void noSequenceOfStepsLeavesAWorker() {
        List<Runnable> events = List.of(orders::step, stocks::step, deletions::step);
        for (int sequence = 0; sequence < Math.powExact(3, 6); sequence++) {
            String tenant = String.valueOf(sequence);
            stocks.call(tenant + ":tea", new Restock("delivery-1", 1));
            deletions.enlist(tenant, new Deletion());
            orders.send(tenant + ":1", new Place(tenant + ":tea", 1));
            for (int i = 0; i < 6; i++) {
                events.get(sequence / Math.powExact(3, i) % 3).run();
            }

            assertDeleted(tenant);
        }
    }

    private void assertDeleted(String tenant) {
        deletions.pass(Duration.ofMinutes(1));
        assertThat(deletions.findEnded(tenant)).isPresent();
        assertThat(orders.stream()).isEmpty();
        assertThat(orders.findEnded(tenant + ":1")).isEmpty();
        assertThat(stocks.find(tenant + ":tea")).isEmpty();
        assertThat(orders.deadLetters()).isEmpty();
        assertThat(stocks.deadLetters()).isEmpty();
    }
}
