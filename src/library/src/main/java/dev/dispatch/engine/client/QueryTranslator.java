package dev.dispatch.engine.client;

import dev.dispatch.engine.shard.query.Order;
import dev.dispatch.engine.shard.query.Query;
import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.worker.WorkerQuery;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.time.InstantSource;
import java.util.Objects;

/** Translates a {@link WorkerQuery} for the shards of one kind. Thread-safe. */
record QueryTranslator(StateFields fields, InstantSource clock) {
    private static final VarHandle QUERY = contentOfWorkerQuery();

    Selection selection(WorkerQuery query) {
        Query content = contentOf(query);
        return content.selection()
                .inCondition(content.selection().condition(), 0, clock.millis())
                .withState(
                        null,
                        content.values().stream()
                                .map(each -> fields.match(each.field(), each.value()))
                                .toList());
    }

    Order order(WorkerQuery query) {
        Query content = contentOf(query);
        String field = content.orderField();
        return new Order(
                Objects.requireNonNullElse(content.key(), Order.Key.NAME),
                field == null ? null : fields.forOrder(field),
                content.isDescending());
    }

    private static Query contentOf(WorkerQuery query) {
        return (Query) QUERY.get(Objects.requireNonNull(query, "The query is null"));
    }

    private static VarHandle contentOfWorkerQuery() {
        try {
            return MethodHandles.privateLookupIn(WorkerQuery.class, MethodHandles.lookup())
                    .findVarHandle(WorkerQuery.class, "query", Query.class);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("WorkerQuery has no query", e);
        }
    }
}
