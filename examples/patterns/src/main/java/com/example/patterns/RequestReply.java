package com.example.patterns;

import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.time.Instant;
import org.springframework.stereotype.Component;
import org.springframework.util.Assert;

/**
 * Request and reply, with a timeout: an order asks the stock of an item for some units.
 *
 * <p>A timeout does not withdraw the request, so the stock may still reserve the units. Therefore only the reply ends
 * an order. If a "yes" comes too late, the order gives the units back.
 */
@Component
@Kind("orders")
class RequestReply implements Receiver<RequestReply.Order, RequestReply.OrderMessage> {
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    enum Phase {
        NEW,
        WAITING,
        CONFIRMED,
        SOLD_OUT,
        TIMED_OUT
    }

    record Order(Phase phase, Instant deadline) {
        Order with(Phase next) {
            return new Order(next, deadline);
        }
    }

    sealed interface OrderMessage extends WorkerMessage<Order> {}

    record Place(String item, int units) implements OrderMessage {
        Place {
            Assert.isTrue(item.matches("[\\w.:-]{1,64}"), "An item has 1 to 64 of the characters A-Z a-z 0-9 _ . : -");
            Assert.isTrue(units > 0, "The number of units must be positive");
        }

        /** Each order has its own keys, so this drops a repeat for the same order, even after its end. */
        @Override
        public String idempotencyKey() {
            return "place";
        }
    }

    /** Has all that is needed to undo the request. */
    record Reply(String item, int units, boolean reserved) implements OrderMessage {}

    private final Workers<Stock> stocks;

    RequestReply(Workers<Stock> stocks) {
        this.stocks = stocks;
    }

    /** Also lets the reply to a terminated order arrive, so that its units go back. */
    @Override
    public Order initial(String name) {
        return new Order(Phase.NEW, Instant.EPOCH);
    }

    @Override
    public Order receive(Order order, OrderMessage message, Turn turn) {
        return switch (message) {
            case Place place when order.phase() == Phase.NEW -> request(place, turn);
            case Place _ -> order; // a repeat whose key has expired
            case Reply reply -> finish(order, reply, turn);
        };
    }

    private Order request(Place place, Turn turn) {
        stocks.afterTurn(turn).send(place.item(), new Reserve(turn.name(), place.units()));
        return new Order(Phase.WAITING, turn.dueAt().plus(TIMEOUT));
    }

    private Order finish(Order order, Reply reply, Turn turn) {
        turn.finish();
        if (order.phase() == Phase.WAITING) {
            return order.with(reply.reserved() ? Phase.CONFIRMED : Phase.SOLD_OUT);
        }
        if (reply.reserved()) {
            stocks.afterTurn(turn).send(reply.item(), new Restock(turn.id(), reply.units()));
        }
        return order;
    }

    /** The timeout. A manual run before the deadline changes nothing. */
    @Override
    public Order turn(Order order, Turn turn) {
        boolean overdue = order.phase() == Phase.WAITING && !turn.dueAt().isBefore(order.deadline());
        return overdue ? order.with(Phase.TIMED_OUT) : order;
    }

    @Override
    public Schedule schedule(Order order) {
        return order.phase() == Phase.WAITING ? Schedule.at(order.deadline()) : Schedule.never();
    }

    record Stock(long units) {}

    sealed interface StockMessage extends WorkerMessage<Stock> {}

    record Reserve(String order, int units) implements StockMessage {}

    record Restock(String idempotencyKey, int units) implements StockMessage {
        Restock {
            Assert.isTrue(units > 0, "The number of units must be positive");
        }
    }

    /** Answers each request once. A "no" is a reply too, because an order would never learn of an exception. */
    @Component
    @Kind("stocks")
    static class StockWorker implements Receiver<Stock, StockMessage> {
        private final Workers<Order> orders;

        StockWorker(Workers<Order> orders) {
            this.orders = orders;
        }

        @Override
        public Stock initial(String item) {
            return new Stock(0);
        }

        @Override
        public Stock receive(Stock stock, StockMessage message, Turn turn) {
            return switch (message) {
                case Reserve request -> {
                    boolean reserved = request.units() <= stock.units();
                    orders.afterTurn(turn).send(request.order(), new Reply(turn.name(), request.units(), reserved));
                    yield reserved ? new Stock(stock.units() - request.units()) : stock;
                }
                case Restock restock -> new Stock(stock.units() + restock.units());
            };
        }
    }
}
