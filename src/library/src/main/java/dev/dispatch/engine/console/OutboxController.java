package dev.dispatch.engine.console;

import dev.dispatch.engine.store.WorkerStore;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;

/** The API of the outbox. It has a route of its own, so that the list of kinds never waits for the database. */
record OutboxController(Supplier<Optional<WorkerStore>> store) {
    /** {@code lagMillis} is the age of the oldest row. */
    record BacklogResource(String kind, long rows, long lagMillis) {}

    ServerResponse list(ServerRequest request) {
        Http.parameters(request);
        long now = System.currentTimeMillis();
        return Http.json(store.get().map(opened -> opened.reader().outboxBacklog()).orElse(List.of()).stream()
                .map(each -> new BacklogResource(each.kind(), each.rows(), Math.max(0, now - each.oldestAt())))
                .toList());
    }
}
