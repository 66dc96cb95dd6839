package com.example.patterns;

import com.example.patterns.DelayedMessage.Reminder;
import dev.dispatch.worker.Workers;
import java.time.OffsetDateTime;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Starts and cancels a {@link DelayedMessage} in transactions: a user is reminded of a cart, unless it is ordered. */
@RestController
@Transactional
class CartController {
    private final JdbcClient jdbc;
    private final Workers<Reminder> reminders;

    CartController(JdbcClient jdbc, Workers<Reminder> reminders) {
        this.jdbc = jdbc;
        this.reminders = reminders;
    }

    @PostMapping("/carts/{id}")
    void open(@PathVariable long id, @RequestParam String user, @RequestParam OffsetDateTime remindAt) {
        if (jdbc.sql("INSERT INTO carts (id) VALUES (?) ON CONFLICT DO NOTHING")
                        .param(id)
                        .update()
                == 0) {
            throw new ResponseStatusException(HttpStatus.CONFLICT, "Cart " + id + " already exists");
        }
        reminders.onCommit().enlist("cart:" + id, Reminder.of(user, "Your cart is waiting", remindAt.toInstant()));
    }

    @PostMapping("/carts/{id}/order")
    void order(@PathVariable long id) {
        if (jdbc.sql("UPDATE carts SET ordered = TRUE WHERE id = ?").param(id).update() == 0) {
            throw new ResponseStatusException(HttpStatus.NOT_FOUND, "There is no cart " + id);
        }
        // This follows the enlistment through the outbox. A call could overtake it, and would find no reminder
        reminders.onCommit().send("cart:" + id, new DelayedMessage.Cancel());
    }
}
