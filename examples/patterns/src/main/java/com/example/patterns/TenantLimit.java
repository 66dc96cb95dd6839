package com.example.patterns;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dispatch.worker.Ended;
import dev.dispatch.worker.GiveUpHandler;
import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/**
 * A limit by key: each tenant runs at most three exports at once. Exports wait as numbered workers, so the queue of a
 * tenant is just two counters.
 *
 * <p>Needs {@code dispatch.workers.exports.max-attempts}.
 */
@Component
@Kind("tenants")
class TenantLimit implements Receiver<TenantLimit.Tenant, TenantLimit.Message> {
    private static final int PLACES = 3;
    private static final Schedule CHECKS = Schedule.cron("*/10 * * * * *", ZoneOffset.UTC);

    /** Must be at least {@code dispatch.workers.exports.timeout}. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final Logger log = LoggerFactory.getLogger(TenantLimit.class);

    interface Exporter {
        void export(String tenant, String report, String idempotencyKey) throws Exception;
    }

    /** The name of an export is the prefix and its number. The holders are the exports that have a place. */
    record Tenant(String prefix, long requested, long admitted, List<String> holders) {}

    sealed interface Message extends WorkerMessage<Tenant> {}

    record Request(String idempotencyKey, String report) implements Message {
        Request {
            Assert.isTrue(StringUtils.hasText(report) && report.length() <= 200, "A report has 1 to 200 characters");
        }
    }

    record Release(String export) implements Message {}

    enum Phase {
        WAITING,
        ADMITTED,
        DONE,
        FAILED
    }

    record Export(String tenant, String report, Phase phase) {
        Export with(Phase next) {
            return new Export(tenant, report, next);
        }
    }

    /** Tells an export that it has a place. */
    record Admit(String tenant) implements WorkerMessage<Export> {}

    /** Leads from the id of a request to the name of its export. */
    record Receipt(String export) {
        static String nameOf(String tenant, String id) {
            return UUID.nameUUIDFromBytes((tenant + "\n" + id).getBytes(UTF_8)).toString();
        }
    }

    record Outcome(Phase phase, boolean terminated, String lastFailure) {}

    private final Workers<Export> exports;
    private final Workers<Receipt> receipts;

    TenantLimit(Workers<Export> exports, Workers<Receipt> receipts) {
        this.exports = exports;
        this.receipts = receipts;
    }

    /** What became of a request; empty until the tenant has handled it. */
    Optional<Outcome> outcomeOf(String tenant, String id) {
        String name = Receipt.nameOf(tenant, id);
        return receipts.find(name)
                .map(Status::state)
                .or(() -> receipts.findEnded(name).map(Ended::state))
                .flatMap(receipt -> outcomeOf(receipt.export()));
    }

    private Optional<Outcome> outcomeOf(String export) {
        return exports.find(export)
                .map(status -> new Outcome(status.state().phase(), false, status.lastFailure()))
                .or(() -> exports.findEnded(export)
                        .map(end -> new Outcome(end.state().phase(), end.terminated(), end.lastFailure())));
    }

    @Override
    public Tenant initial(String name) {
        Assert.isTrue(name.length() <= 40, "A tenant has at most 40 characters");
        // The random part tells these exports from those of a terminated tenant with the same name
        return new Tenant("%s %.8s ".formatted(name, UUID.randomUUID()), 0, 0, List.of());
    }

    @Override
    public Tenant receive(Tenant tenant, Message message, Turn turn) {
        long requested = tenant.requested();
        List<String> holders = new ArrayList<>(tenant.holders());
        switch (message) {
            case Request request -> {
                String name = tenant.prefix() + requested++;
                exports.afterTurn(turn).enlist(name, new Export(turn.name(), request.report(), Phase.WAITING));
                receipts.afterTurn(turn).put(Receipt.nameOf(turn.name(), request.idempotencyKey()), new Receipt(name));
            }
            case Release release -> holders.remove(release.export());
        }
        return fillPlaces(new Tenant(tenant.prefix(), requested, tenant.admitted(), holders), turn);
    }

    @Override
    public Tenant turn(Tenant tenant, Turn turn) {
        for (String name : tenant.holders()) {
            if (exports.find(name).filter(Status::gaveUp).isPresent()) {
                exports.afterTurn(turn).terminate(name); // for example, it keeps crashing its instance
            }
        }
        return fillPlaces(tenant, turn);
    }

    private Tenant fillPlaces(Tenant tenant, Turn turn) {
        // A terminated export sends no Release. And in a burst, a Release waits behind all requests in the mailbox
        List<String> holders = new ArrayList<>(tenant.holders());
        holders.removeIf(
                name -> endOf(name).filter(end -> !mayStillRun(end, turn)).isPresent());

        long admitted = tenant.admitted();
        while (holders.size() < PLACES && admitted < tenant.requested()) {
            String next = tenant.prefix() + admitted++;
            holders.add(next);
            if (endOf(next).isEmpty()) {
                exports.afterTurn(turn).send(next, new Admit(turn.name()));
            } else {
                turn.next(Duration.ZERO); // it was terminated while it waited, so the next turn frees its place
            }
        }
        return new Tenant(tenant.prefix(), tenant.requested(), admitted, holders);
    }

    /** A failed lookup must not fail the request that is being handled. */
    private Optional<Ended<Export>> endOf(String export) {
        try {
            return exports.findEnded(export);
        } catch (WorkersUnavailableException e) {
            log.warn("Cannot tell whether {} has ended; checking again later: {}", export, e.getMessage());
            return Optional.empty();
        }
    }

    /** A termination interrupts a running export, but does not wait for it. */
    private static boolean mayStillRun(Ended<Export> end, Turn turn) {
        return end.state().phase() == Phase.ADMITTED
                && turn.dueAt().isBefore(end.at().plus(TIMEOUT));
    }

    @Override
    public Schedule schedule(Tenant tenant) {
        return tenant.holders().isEmpty() ? Schedule.never() : CHECKS;
    }

    @Component
    @Kind("exports")
    static class ExportWorker implements Receiver<Export, Admit>, GiveUpHandler<Export> {
        private final Workers<Tenant> tenants;
        private final Exporter exporter;

        ExportWorker(Workers<Tenant> tenants, Exporter exporter) {
            this.tenants = tenants;
            this.exporter = exporter;
        }

        @Override
        public Export receive(Export export, Admit admit, Turn turn) {
            return export.phase() == Phase.WAITING ? export.with(Phase.ADMITTED) : export;
        }

        @Override
        public Export turn(Export export, Turn turn) throws Exception {
            if (export.phase() == Phase.ADMITTED) {
                exporter.export(export.tenant(), export.report(), turn.name());
                tenants.afterTurn(turn).send(export.tenant(), new Release(turn.name()));
                // Finishes only when DONE is stored. Otherwise a crash of all could repeat an export that has no place
                turn.next(Duration.ZERO);
                return export.with(Phase.DONE);
            }
            if (export.phase() == Phase.DONE) {
                turn.finish();
            }
            return export;
        }

        @Override
        public Export giveUp(Export export, String failure, Turn turn) {
            tenants.afterTurn(turn).send(export.tenant(), new Release(turn.name()));
            turn.finish();
            return export.with(Phase.FAILED);
        }

        @Override
        public Schedule schedule(Export export) {
            return export.phase() == Phase.ADMITTED ? Schedule.once() : Schedule.never();
        }
    }

    /** A receipt finishes at once, so it needs no memory, and the store deletes it after {@code keep-ended}. */
    @Component
    @Kind("receipts")
    static class ReceiptWorker implements Worker<Receipt> {
        @Override
        public Receipt turn(Receipt receipt, Turn turn) {
            turn.finish();
            return receipt;
        }
    }
}
