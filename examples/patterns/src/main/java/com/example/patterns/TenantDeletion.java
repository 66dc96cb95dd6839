package com.example.patterns;

import com.example.patterns.RequestReply.Order;
import com.example.patterns.RequestReply.Stock;
import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkerQuery;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import org.springframework.stereotype.Component;

/**
 * Erases the orders and stocks of a tenant, whose names begin with the tenant's id and a colon. Each deletion is a
 * one-time worker with that id as its name.
 */
@Component
@Kind("deletions")
record TenantDeletion(Workers<Order> orders, Workers<Stock> stocks) implements Worker<TenantDeletion.Deletion> {
    static final Duration PAUSE = Duration.ofSeconds(10);

    record Deletion() {}

    @Override
    public Deletion turn(Deletion deletion, Turn turn) {
        WorkerQuery tenant = WorkerQuery.all().nameStartsWith(turn.name() + ":");
        // A living order awaits a reply, perhaps from a shared stock. That reply would create the order again
        boolean isDone = orders.count(tenant) == 0 && orders.eraseAll(tenant) + stocks.eraseAll(tenant) == 0;
        if (isDone) {
            turn.finish();
        } else {
            turn.next(PAUSE); // for the messages that were under way
        }
        return deletion;
    }
}
