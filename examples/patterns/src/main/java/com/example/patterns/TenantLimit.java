package com.example.patterns;

import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.springframework.stereotype.Component;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/**
 * A limit by key: each tenant runs at most three exports at once. Exports wait as numbered workers, so the queue of a
 * tenant is just two counters.
 */
@Component
@Kind("tenants")
class TenantLimit implements Receiver<TenantLimit.Tenant, TenantLimit.Message> {
    private static final int PLACES = 3;
    private static final int ATTEMPTS = 3;
    private static final Schedule CHECKS = Schedule.cron("*/10 * * * * *", ZoneOffset.UTC);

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
        FAILED,
        ABSENT
    }

    record Export(String tenant, String report, Phase phase) {}

    /** Tells an export that it has a place. */
    record Admit(String tenant) implements WorkerMessage<Export> {}

    private final Workers<Export> exports;

    TenantLimit(Workers<Export> exports) {
        this.exports = exports;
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
        long admitted = tenant.admitted();
        List<String> holders = new ArrayList<>(tenant.holders());
        if (message instanceof Request request) {
            Export export = new Export(turn.name(), request.report(), Phase.WAITING);
            exports.afterTurn(turn).enlist(tenant.prefix() + requested++, export);
        } else if (message instanceof Release release) {
            holders.remove(release.export());
        }
        while (holders.size() < PLACES && admitted < requested) {
            String next = tenant.prefix() + admitted++;
            holders.add(next);
            exports.afterTurn(turn).send(next, new Admit(turn.name()));
        }
        return new Tenant(tenant.prefix(), requested, admitted, holders);
    }

    /** Looks for holders that cannot release their places. */
    @Override
    public Tenant turn(Tenant tenant, Turn turn) {
        for (String name : tenant.holders()) {
            Status<Export> holder = exports.find(name).orElse(null);
            if (holder == null) {
                // It may not be enlisted yet. A message finds out, because changes of one name keep their order
                exports.afterTurn(turn).send(name, new Admit(turn.name()));
            } else if (holder.paused() && holder.lastFailure() != null) {
                exports.afterTurn(turn).terminate(name); // it has given up, or keeps crashing its instance
            }
        }
        return tenant;
    }

    @Override
    public Schedule schedule(Tenant tenant) {
        return tenant.holders().isEmpty() ? Schedule.never() : CHECKS;
    }

    @Component
    @Kind("exports")
    static class ExportWorker implements Receiver<Export, Admit> {
        private final Workers<Tenant> tenants;
        private final Exporter exporter;

        ExportWorker(Workers<Tenant> tenants, Exporter exporter) {
            this.tenants = tenants;
            this.exporter = exporter;
        }

        /** Stands in for an ended export, to release its place. Dispatch first awaits a terminated attempt. */
        @Override
        public Export initial(String name) {
            return new Export("", "", Phase.ABSENT);
        }

        @Override
        public Export receive(Export export, Admit admit, Turn turn) {
            if (export.phase() == Phase.ABSENT) {
                release(admit.tenant(), turn);
                return export;
            }
            return new Export(export.tenant(), export.report(), Phase.ADMITTED);
        }

        @Override
        public Export turn(Export export, Turn turn) throws Exception {
            if (export.phase() != Phase.ADMITTED) {
                return export; // a manual run must not exceed the limit
            }
            boolean failed = turn.attempt() > ATTEMPTS;
            if (!failed) {
                exporter.export(export.tenant(), export.report(), turn.name());
            }
            release(export.tenant(), turn);
            return new Export(export.tenant(), export.report(), failed ? Phase.FAILED : Phase.DONE);
        }

        @Override
        public Schedule schedule(Export export) {
            return export.phase() == Phase.ADMITTED ? Schedule.once() : Schedule.never();
        }

        private void release(String tenant, Turn turn) {
            tenants.afterTurn(turn).send(tenant, new Release(turn.name()));
            turn.finish();
        }
    }
}
