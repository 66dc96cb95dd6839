package dev.dispatch.worker;

import static dev.dispatch.worker.WorkerQuery.all;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.worker.WorkerQuery.Condition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A support page lists orders. */
class WorkerQueryTests {

    private static final Instant START = Instant.parse("2027-03-01T09:00:00Z");

    enum Step {
        OPEN,
        SHIPPED,
        BROKEN
    }

    record Order(String customer, Step step, long cents) {}

    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(Workers.class);

    private final TestWorkers<Order> orders = new TestWorkers<>(
            new Worker<>() {
                @Override
                public Order turn(Order order, Turn turn) {
                    throw new IllegalStateException("The order is broken");
                }

                @Override
                public Schedule schedule(Order order) {
                    return switch (order.step()) {
                        case OPEN -> Schedule.at(START.plus(Duration.ofDays(order.cents())));
                        case SHIPPED -> Schedule.never();
                        case BROKEN -> Schedule.once();
                    };
                }
            },
            Order.class,
            START);

    @BeforeEach
    void enlistOneOrderAMinute() {
        enlist("Order 9", new Order("Ada", Step.OPEN, 100));
        enlist("Order 10", new Order("Adam", Step.OPEN, 20));
        enlist("Return 3", new Order("Ada", Step.SHIPPED, 3));
        enlist("Order 2", new Order("Ada", Step.OPEN, 40));
        enlist("Order 1", new Order("Bob", Step.BROKEN, 5));
    }

    private void enlist(String name, Order order) {
        orders.enlist(name, order);
        orders.pass(Duration.ofMinutes(1));
    }

    private List<String> names(WorkerQuery query) {
        WorkerPage<Order> page = orders.page(query, 0, 10);
        assertThat(orders.count(query))
                .isEqualTo(page.totalElements())
                .isEqualTo(page.content().size());
        return page.content().stream().map(Status::name).toList();
    }

    @Test
    void testWorkersAreAllAtOneInstance() {
        String instance = orders.find("Order 9").orElseThrow().instance();

        assertThat(orders.instanceOf("Order 9")).isEqualTo(instance);
        assertThat(orders.instanceOf("Not enlisted")).isEqualTo(instance);
        assertThat(orders.countByInstance()).isEqualTo(Map.of(instance, 5L));

        orders.terminateAll(WorkerQuery.all());
        assertThat(orders.countByInstance()).isEmpty();
    }

    @Test
    void openOrdersOfOneCustomerComeOldestFirst() {
        WorkerQuery open =
                all().where("customer", "Ada").where("step", Step.OPEN).orderByEnlistment();

        assertThat(names(open)).containsExactly("Order 9", "Order 2");
        assertThat(names(open.descending())).containsExactly("Order 2", "Order 9");
        assertThat(orders.page(open, 0, 1).content())
                .containsExactly(orders.find("Order 9").orElseThrow());
    }

    @Test
    void filtersSelectByNameStatusAndAge() {
        orders.pause("Order 2");

        assertThat(names(all().nameContains("order 1"))).containsExactly("Order 1", "Order 10");
        assertThat(names(all().nameContains("R ")))
                .as("a space counts")
                .doesNotContain("Return 3")
                .hasSize(4);
        assertThat(names(all().status(Condition.PAUSED))).containsExactly("Order 2");
        assertThat(names(all().status(Condition.FAILING))).containsExactly("Order 1");
        assertThat(names(all().status(Condition.UNSCHEDULED))).containsExactly("Return 3");
        assertThat(names(all().enlistedBefore(START.plusSeconds(120)))).containsExactly("Order 10", "Order 9");
    }

    @Test
    void secondFilterNeverWidensAQuery() {
        assertThat(orders.count(all().enlistedBefore(START.plusSeconds(1)).enlistedBefore(Instant.MAX)))
                .isOne();
        assertThat(orders.count(all().enlistedBefore(Instant.MIN))).isZero();
        assertThatIllegalStateException()
                .isThrownBy(() -> all().status(Condition.FAILING).status(Condition.PAUSED));
        assertThatIllegalStateException()
                .isThrownBy(() -> all().nameContains("Order").nameContains("1"));
    }

    @Test
    void eachConditionIsKnownToTheEngine() {
        assertThat(Condition.values()).allMatch(condition -> orders.count(all().status(condition)) < 5);
    }

    @Test
    void nameBreaksTheTiesOfEachOrder() {
        assertThat(names(all().orderBy("cents")))
                .containsExactly("Return 3", "Order 1", "Order 10", "Order 2", "Order 9");
        assertThat(names(all().orderBy("step")))
                .containsExactly("Order 10", "Order 2", "Order 9", "Return 3", "Order 1");
        assertThat(names(all().orderByNextTurn()))
                .containsExactly("Order 1", "Order 10", "Order 2", "Order 9", "Return 3");
        assertThat(names(all().orderByInstance())).isEqualTo(names(all()));
    }

    @Test
    void secondOrderIsRefused() {
        assertThatIllegalStateException()
                .isThrownBy(() -> all().orderBy("cents").descending().orderBy("step"));
        assertThatIllegalStateException()
                .isThrownBy(() -> all().orderByEnlistment().orderByNextTurn());
        assertThat(names(all().descending().orderBy("cents"))).startsWith("Order 9");
    }

    @Test
    void failingWorkersCanComeFirst() {
        enlist("Zip", new Order("Bob", Step.BROKEN, 5));

        assertThat(names(all().orderByFailingFirst()))
                .containsExactly("Order 1", "Zip", "Order 10", "Order 2", "Order 9", "Return 3");
    }

    @Test
    void prefixIsExact() {
        Stream.of("7/a", "17/a", "cus_aB/a", "cus_Ab/a").forEach(name -> enlist(name, new Order("", Step.SHIPPED, 0)));

        assertThat(names(all().nameStartsWith("7/"))).containsExactly("7/a");
        assertThat(names(all().nameStartsWith("cus_aB/"))).containsExactly("cus_aB/a");
        assertThatIllegalArgumentException().isThrownBy(() -> all().nameStartsWith("Order\u00a0"));
    }

    @Test
    void emptyTextIsNoFilterInAListAndIsRefusedInAChange() {
        for (WorkerQuery query :
                List.of(all().nameContains(""), all().nameStartsWith("").enlistedBefore(Instant.MAX))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> orders.terminateAll(query))
                    .withMessageContaining("is blank");
            assertThatIllegalArgumentException().isThrownBy(() -> orders.eraseAll(query));
            assertThat(names(query)).hasSize(5);
        }
        assertThat(orders.eraseAll(all().nameIn(List.of()))).isZero();
    }

    @Test
    void pagesHaveTheTotal() {
        WorkerPage<Order> last = orders.page(all(), 2, 2);

        assertThat(last.content()).map(Status::name).containsExactly("Return 3");
        assertThat(last.totalPages()).isEqualTo(3);
        assertThat(orders.page(all(), 3, 2)).isEqualTo(new WorkerPage<>(List.of(), 3, 2, 5));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> orders.page(all(), 0, 501))
                .withMessage("size must be 1 to 500, not 501");
        assertThatIllegalArgumentException().isThrownBy(() -> orders.page(all(), -1, 1));
    }

    @Test
    void onlyMatchingWorkersAreTerminated() {
        assertThat(orders.terminateAll(all().where("customer", "Ada").enlistedBefore(START.plusSeconds(150))))
                .isEqualTo(2);
        assertThat(names(all())).containsExactly("Order 1", "Order 10", "Order 2");
        assertThat(orders.findEnded("Order 9")).isPresent();

        assertThatIllegalArgumentException().isThrownBy(() -> orders.terminateAll(all().where("costumer", "Ada")));
        assertThat(orders.terminateAll(all())).isEqualTo(3);
    }
}
