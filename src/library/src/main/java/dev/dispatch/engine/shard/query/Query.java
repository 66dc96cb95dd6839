package dev.dispatch.engine.shard.query;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a {@code WorkerQuery} holds. A query belongs to no kind, so the fields of the state are still named as in Java.
 * The kind that runs the query translates them.
 *
 * @param key null until an order is chosen
 */
public record Query(
        Selection selection,
        List<Equality> values,
        Order.@Nullable Key key,
        @Nullable String orderField,
        boolean isDescending) {
    public record Equality(String field, @Nullable Object value) {}
}
