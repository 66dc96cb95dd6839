package com.example.patterns;

import com.example.patterns.BatchJoin.Batch;
import com.example.patterns.DelayedMessage.Reminder;
import com.example.patterns.LongTask.Audit;
import com.example.patterns.TenantLimit.Tenant;
import com.example.patterns.TripSaga.Trip;
import dev.dispatch.worker.Workers;
import java.time.OffsetDateTime;
import java.util.Map;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Starts each pattern, and reads its state. A repeated request starts nothing twice; a taken name gets 409. */
@RestController
class PatternsController {
    private final TenantLimit limit;
    private final Workers<Tenant> tenants;
    private final Workers<Batch> batches;
    private final Workers<Trip> trips;
    private final Workers<Reminder> reminders;
    private final Workers<Audit> audits;

    PatternsController(
            TenantLimit limit,
            Workers<Tenant> tenants,
            Workers<Batch> batches,
            Workers<Trip> trips,
            Workers<Reminder> reminders,
            Workers<Audit> audits) {
        this.limit = limit;
        this.tenants = tenants;
        this.batches = batches;
        this.trips = trips;
        this.reminders = reminders;
        this.audits = audits;
    }

    @PostMapping("/tenants/{name}/exports")
    void export(@PathVariable String name, @RequestParam String id, @RequestParam String report) {
        tenants.send(name, new TenantLimit.Request(id, report));
    }

    @GetMapping("/tenants/{name}/exports")
    TenantLimit.Outcome outcome(@PathVariable String name, @RequestParam String id) {
        return limit.outcomeOf(name, id).orElseThrow();
    }

    @PostMapping("/batches/{name}")
    void mail(@PathVariable String name, @RequestParam int size) {
        enlist(batches, name, Batch.of(size));
    }

    @PostMapping("/trips/{name}")
    void book(@PathVariable String name, @RequestParam String destination) {
        enlist(trips, name, Trip.to(destination));
    }

    @PostMapping("/reminders/{name}")
    void remind(
            @PathVariable String name,
            @RequestParam String user,
            @RequestParam String text,
            @RequestParam OffsetDateTime at) {
        enlist(reminders, name, Reminder.of(user, text, at.toInstant()));
    }

    @PostMapping("/reminders/{name}/move")
    Reminder move(@PathVariable String name, @RequestParam OffsetDateTime to) {
        return reminders.call(name, new DelayedMessage.Move(to.toInstant()));
    }

    @PostMapping("/reminders/{name}/cancel")
    Reminder cancel(@PathVariable String name) {
        return reminders.call(name, new DelayedMessage.Cancel());
    }

    @PostMapping("/audits/{name}")
    void audit(@PathVariable String name, @RequestParam int pages) {
        enlist(audits, name, Audit.of(pages));
    }

    @PostMapping("/audits/{name}/cancel")
    Audit cancelAudit(@PathVariable String name) {
        return audits.call(name, new LongTask.Cancel());
    }

    @GetMapping("/{kind:tenants|batches|trips|reminders|audits}/{name}")
    Object find(@PathVariable String kind, @PathVariable String name) {
        Map<String, Workers<?>> kinds = Map.of(
                "tenants", tenants, "batches", batches, "trips", trips, "reminders", reminders, "audits", audits);
        return kinds.get(kind).find(name).orElseThrow().state();
    }

    private static <S> void enlist(Workers<S> workers, String name, S state) {
        if (!workers.enlist(name, state)) {
            throw new ResponseStatusException(HttpStatus.CONFLICT, name + " already exists");
        }
    }
}
