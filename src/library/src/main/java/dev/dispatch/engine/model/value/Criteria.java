package dev.dispatch.engine.model.value;

import dev.dispatch.engine.model.roster.WorkerOrder;
import dev.dispatch.engine.model.roster.WorkerSearch.Filter.Condition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a {@code WorkerQuery} asks for. Its fields are still named as in Java, because a query belongs to no kind.
 *
 * @param enlistedBefore in epoch milliseconds
 * @param orderField a field of the state that replaces {@code order}; otherwise null
 */
public record Criteria(
        String namePart,
        Condition condition,
        List<Equality> fields,
        long enlistedBefore,
        WorkerOrder order,
        @Nullable String orderField,
        boolean isDescending) {

    public static final Criteria ALL =
            new Criteria("", Condition.ANY, List.of(), Long.MAX_VALUE, WorkerOrder.NAME, null, false);

    /** A field of the state with its wanted value. */
    public record Equality(String field, @Nullable Object value) {}

    /** Whether more than the name decides which workers match. */
    public boolean hasFilter() {
        return condition != Condition.ANY || !fields.isEmpty() || enlistedBefore != Long.MAX_VALUE;
    }

    public Criteria filtered(String name, Condition status, List<Equality> values, long before) {
        return new Criteria(name, status, values, before, order, orderField, isDescending);
    }

    public Criteria ordered(WorkerOrder by, @Nullable String field, boolean descends) {
        return new Criteria(namePart, condition, fields, enlistedBefore, by, field, descends);
    }
}
