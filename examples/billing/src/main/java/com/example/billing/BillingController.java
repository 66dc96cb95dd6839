package com.example.billing;

import dev.dispatch.worker.Status;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import jakarta.persistence.EntityManager;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.NoSuchElementException;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** The routes. Each instance serves all customers. */
@RestController
@RequestMapping("/subscriptions/{customer}")
class BillingController {
    private final Workers<Subscription> subscriptions;
    private final EntityManager entities;

    BillingController(Workers<Subscription> subscriptions, EntityManager entities) {
        this.subscriptions = subscriptions;
        this.entities = entities;
    }

    @PostMapping
    Subscription subscribe(@PathVariable String customer, @RequestParam long price) {
        if (price <= 0) {
            throw new ResponseStatusException(HttpStatus.BAD_REQUEST, "The price must be positive");
        }
        Subscription subscription = new Subscription(price, 0, Instant.now().truncatedTo(ChronoUnit.SECONDS), false);
        if (!subscriptions.enlist(customer, subscription)) {
            throw new ResponseStatusException(HttpStatus.CONFLICT, customer + " already has a subscription");
        }
        return subscription;
    }

    /** The webhook of the payment provider. The worker gets the message if and only if the transaction commits. */
    @PostMapping("/payments")
    @Transactional
    void pay(@PathVariable String customer, @RequestParam String id, @RequestParam long cents) {
        subscriptions.onCommit().send(customer, new Subscription.Payment(id, cents));
        entities.persist(new Delivery(id, customer, cents));
    }

    @GetMapping
    Subscription find(@PathVariable String customer) {
        return subscriptions.find(customer).map(Status::state).orElseThrow();
    }

    /** Waits until the worker has handled the cancellation, and returns its new state. */
    @DeleteMapping
    Subscription cancel(@PathVariable String customer) {
        return subscriptions.call(customer, new Subscription.Cancellation());
    }

    @ExceptionHandler(NoSuchElementException.class)
    ProblemDetail notFound() {
        return ProblemDetail.forStatusAndDetail(HttpStatus.NOT_FOUND, "No such subscription");
    }

    @ExceptionHandler
    ProblemDetail invalid(IllegalArgumentException e) {
        return ProblemDetail.forStatusAndDetail(HttpStatus.BAD_REQUEST, e.getMessage());
    }

    @ExceptionHandler(DataIntegrityViolationException.class)
    ProblemDetail rolledBack() {
        return ProblemDetail.forStatusAndDetail(HttpStatus.BAD_REQUEST, "The payment violates a constraint");
    }

    /** For example, an operator has paused the worker, or the database is down. */
    @ExceptionHandler
    ProblemDetail retryLater(WorkersUnavailableException e) {
        return ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE, e.getMessage());
    }
}
