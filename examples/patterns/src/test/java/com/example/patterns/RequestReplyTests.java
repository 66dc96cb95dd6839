package com.example.patterns;

import static com.example.patterns.RequestReply.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.example.patterns.RequestReply.Order;
import com.example.patterns.RequestReply.Phase;
import com.example.patterns.RequestReply.Place;
import com.example.patterns.RequestReply.Restock;
import com.example.patterns.RequestReply.Stock;
import dev.dispatch.worker.AutoConfigureTestWorkers;
import dev.dispatch.worker.TestWorkers;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest(classes = RequestReply.class)
@AutoConfigureTestWorkers
class RequestReplyTests {
    @Autowired
    TestWorkers<Order> orders;

    @Autowired
    TestWorkers<Stock> stocks;

    @BeforeEach
    void stockFiveUnits() {
        stocks.call("tea", new Restock("delivery-1", 5));
    }

    @Test
    void firstOrderGetsTheUnits() {
        orders.send("first", new Place("tea", 3));
        orders.pass(Duration.ZERO);
        orders.send("second", new Place("tea", 3));

        assertUnitsLeft("tea", 2);
        assertThat(outcomeOf("first")).isEqualTo(Phase.CONFIRMED);
        assertThat(outcomeOf("second")).isEqualTo(Phase.SOLD_OUT);
    }

    @Test
    void repeatedOrderReservesOnce() {
        for (int i = 0; i < 2; i++) {
            orders.send("order", new Place("tea", 1));
            orders.send("order", new Place("tea", 1));
            assertUnitsLeft("tea", 4);
        }
    }

    @Test
    void orderTimesOutOnTimeAndGivesALateYesBack() {
        stocks.pause("tea");
        orders.call("order", new Place("tea", 3));
        orders.run("order");

        orders.pass(TIMEOUT.minusMillis(1));
        assertThat(orders.find("order").orElseThrow().state().phase()).isEqualTo(Phase.WAITING);
        orders.pass(Duration.ofMillis(1));
        assertThat(orders.find("order").orElseThrow().state().phase()).isEqualTo(Phase.TIMED_OUT);

        orders.pass(Duration.ofDays(30));
        orders.send("order", new Place("tea", 3)); // its key has expired
        stocks.resume("tea");
        assertUnitsLeft("tea", 5);
        assertThat(outcomeOf("order")).isEqualTo(Phase.TIMED_OUT);
    }

    @Test
    void replyThatWasSentBeforeAnOutageWins() {
        orders.send("order", new Place("tea", 3));
        orders.step();
        stocks.step();

        orders.jump(Duration.ofHours(1));

        assertUnitsLeft("tea", 2);
        assertThat(outcomeOf("order")).isEqualTo(Phase.CONFIRMED);
    }

    @Test
    void replyAfterAnOutageIsTooLate() {
        orders.send("order", new Place("tea", 3));
        orders.step();

        orders.jump(Duration.ofHours(1));
        stocks.step();

        assertUnitsLeft("tea", 5);
        assertThat(outcomeOf("order")).isEqualTo(Phase.TIMED_OUT);
    }

    @Test
    void terminatedOrderGivesItsUnitsBack() {
        orders.send("order", new Place("tea", 3));
        orders.step();

        orders.terminate("order");

        assertUnitsLeft("tea", 5);
    }

    /** Two orders compete, in each sequence of seven events. */
    @Test
    void noSequenceOfStepsAndOutagesLeaksUnits() {
        List<Runnable> events = List.of(orders::step, stocks::step, () -> orders.jump(TIMEOUT));
        Set<Phase> seen = EnumSet.noneOf(Phase.class);
        for (int sequence = 0; sequence < Math.powExact(3, 7); sequence++) {
            String item = "item-" + sequence;
            stocks.call(item, new Restock("delivery-1", 1));
            orders.send(item + "-a", new Place(item, 1));
            orders.send(item + "-b", new Place(item, 1));

            for (int i = 0; i < 7; i++) {
                events.get(sequence / Math.powExact(3, i) % 3).run();
            }
            orders.pass(Duration.ZERO);

            List<Phase> outcomes = List.of(outcomeOf(item + "-a"), outcomeOf(item + "-b"));
            assertThat(outcomes).isNotEqualTo(List.of(Phase.CONFIRMED, Phase.CONFIRMED));
            assertUnitsLeft(item, outcomes.contains(Phase.CONFIRMED) ? 0 : 1);
            seen.addAll(outcomes);
        }
        assertThat(seen).containsOnly(Phase.CONFIRMED, Phase.SOLD_OUT, Phase.TIMED_OUT);
    }

    @Test
    void requestThatTheStockCouldNotAnswerIsRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> new Place("A".repeat(65), 1));
        assertThatIllegalArgumentException().isThrownBy(() -> new Place("tea", -1));
    }

    private Phase outcomeOf(String order) {
        return orders.findEnded(order).orElseThrow().state().phase();
    }

    private void assertUnitsLeft(String item, long units) {
        orders.pass(Duration.ofMinutes(1));
        assertThat(stocks.find(item).orElseThrow().state()).as(item).isEqualTo(new Stock(units));
        assertThat(orders.stream()).isEmpty();
        assertThat(orders.deadLetters()).isEmpty();
        assertThat(stocks.deadLetters()).isEmpty();
    }
}
