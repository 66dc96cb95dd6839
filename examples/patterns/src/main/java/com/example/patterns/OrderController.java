package com.example.patterns;

import com.example.patterns.RequestReply.Order;
import com.example.patterns.RequestReply.Stock;
import com.example.patterns.TenantDeletion.Deletion;
import dev.dispatch.worker.Ended;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Workers;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Places and reads the orders of {@link RequestReply}. A repeated request changes nothing. */
@RestController
class OrderController {
    private final Workers<Order> orders;
    private final Workers<Stock> stocks;
    private final Workers<Deletion> deletions;

    OrderController(Workers<Order> orders, Workers<Stock> stocks, Workers<Deletion> deletions) {
        this.orders = orders;
        this.stocks = stocks;
        this.deletions = deletions;
    }

    @PostMapping("/orders/{name}")
    void place(@PathVariable String name, @RequestParam String item, @RequestParam int units) {
        orders.send(name, new RequestReply.Place(item, units));
    }

    @GetMapping("/orders/{name}")
    Order order(@PathVariable String name) {
        return orders.find(name)
                .map(Status::state)
                .or(() -> orders.findEnded(name).map(Ended::state))
                .orElseThrow();
    }

    @PostMapping("/stocks/{item}")
    void restock(@PathVariable String item, @RequestParam String delivery, @RequestParam int units) {
        stocks.send(item, new RequestReply.Restock(delivery, units));
    }

    @GetMapping("/stocks/{item}")
    Stock stock(@PathVariable String item) {
        return stocks.find(item).orElseThrow().state();
    }

    /** An application deletes its own rows of the tenant in this transaction too. */
    @DeleteMapping("/shops/{tenant}")
    @Transactional
    void delete(@PathVariable String tenant) {
        deletions.onCommit().enlist(tenant, new Deletion());
    }
}
