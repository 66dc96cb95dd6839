package dev.dispatch.worker;

import dev.dispatch.engine.model.roster.WorkerName;
import dev.dispatch.engine.model.roster.WorkerOrder;
import dev.dispatch.engine.model.roster.WorkerSearch.Filter;
import dev.dispatch.engine.model.value.Criteria;
import java.time.Instant;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;

/**
 * Selects and sorts living workers, for {@link Workers#page}, {@link Workers#count} and {@link Workers#terminateAll}.
 * Immutable: each method returns a new query. A worker must pass all filters.
 *
 * <pre>{@code
 * WorkerQuery.all().where("customer", "Ada").where("step", Step.OPEN).orderByEnlistment()
 * }</pre>
 *
 * <p>A <em>field</em> is a component or a property of the state, by its name in Java. Dots lead into nested objects and
 * maps with strings as keys, as in {@code address.city}. The field must hold a single value, such as a text, a number,
 * a boolean, an enum constant or a time. An object or a list can only be compared with null. A subtype that lacks the
 * field has null there.
 *
 * <p>{@code page}, {@code count} and {@code terminateAll} throw an {@link IllegalArgumentException} for a field that
 * they cannot compare, such as one with {@code @JsonFormat}.
 *
 * <p>There is no index. A query with a field reads that field from the stored JSON of each worker that passes the other
 * filters. So it sees a field that an older state lacks as null, 0 or false, even if a constructor fills it in.
 */
public final class WorkerQuery {

    private static final WorkerQuery ALL = new WorkerQuery(Criteria.ALL);

    /** What a worker is doing, as in the console. A worker can be in several of these conditions. */
    public enum Condition {
        /** An attempt of its turn or of a message runs. */
        RUNNING,
        /** The last attempt of its turn has failed, or that of its next message. */
        FAILING,
        /** Its turn or message is late. */
        OVERDUE,
        /** Somebody has paused it, or Dispatch itself has. */
        PAUSED,
        /** It is paused, because its turn has used up its attempts. */
        GAVE_UP,
        /** Its mailbox is not empty. */
        HAS_MESSAGES,
        /** It has no next turn. */
        UNSCHEDULED
    }

    /** The engine reads it by reflection, so that it stays out of the API. */
    private final Criteria criteria;

    private WorkerQuery(Criteria criteria) {
        this.criteria = criteria;
    }

    /** All workers, in the order of their names. */
    public static WorkerQuery all() {
        return ALL;
    }

    /**
     * Only workers whose name contains this text, ignoring case. A space at its start or end counts.
     *
     * @throws IllegalStateException if this query has such a text already
     */
    public WorkerQuery nameContains(String part) {
        Objects.requireNonNull(part, "The part of the name is null");
        Assert.state(criteria.namePart().isEmpty(), "A query can have only one part of a name");
        return new WorkerQuery(criteria.filtered(
                WorkerName.normalizePart(part), criteria.condition(), criteria.fields(), criteria.enlistedBefore()));
    }

    /**
     * Only workers in this condition.
     *
     * @throws IllegalStateException if this query has a condition already
     */
    public WorkerQuery status(Condition condition) {
        Assert.state(criteria.condition() == Filter.Condition.ANY, "A query can have only one status");
        return new WorkerQuery(criteria.filtered(
                criteria.namePart(),
                Filter.Condition.valueOf(condition.name()),
                criteria.fields(),
                criteria.enlistedBefore()));
    }

    /**
     * Only workers whose state has this value in a field. The value must have the type of the field, except that all
     * numbers are compared by their value. Times are equal if they mean the same instant.
     */
    public WorkerQuery where(String field, @Nullable Object value) {
        Criteria.Equality added = new Criteria.Equality(Objects.requireNonNull(field, "The field is null"), value);
        return new WorkerQuery(criteria.filtered(
                criteria.namePart(),
                criteria.condition(),
                Stream.concat(criteria.fields().stream(), Stream.of(added)).toList(),
                criteria.enlistedBefore()));
    }

    /** Only workers that were enlisted in an earlier millisecond. */
    public WorkerQuery enlistedBefore(Instant time) {
        boolean isEarlier = time.isBefore(Instant.ofEpochMilli(criteria.enlistedBefore()));
        long millis = time.isBefore(Instant.EPOCH) ? 0 : isEarlier ? time.toEpochMilli() : criteria.enlistedBefore();
        return new WorkerQuery(criteria.filtered(criteria.namePart(), criteria.condition(), criteria.fields(), millis));
    }

    /**
     * Sorts by a field of the state, instead of the name. Null comes first, texts ignore case, and enum constants have
     * the order of their declaration. In each order, the name breaks ties.
     */
    public WorkerQuery orderBy(String field) {
        return orderBy(WorkerOrder.NAME, Objects.requireNonNull(field, "The field is null"));
    }

    /** Sorts by the millisecond of the enlistment, the oldest worker first. */
    public WorkerQuery orderByEnlistment() {
        return orderBy(WorkerOrder.ENLISTED_AT, null);
    }

    /** Sorts by {@link Status#nextTurn}. Workers without a next turn come last. */
    public WorkerQuery orderByNextTurn() {
        return orderBy(WorkerOrder.NEXT_TURN_AT, null);
    }

    /** Sorts by {@link Status#instance}. */
    public WorkerQuery orderByInstance() {
        return orderBy(WorkerOrder.INSTANCE, null);
    }

    private WorkerQuery orderBy(WorkerOrder order, @Nullable String field) {
        return new WorkerQuery(criteria.ordered(order, field, criteria.isDescending()));
    }

    /** Sorts from the last to the first. */
    public WorkerQuery descending() {
        return new WorkerQuery(criteria.ordered(criteria.order(), criteria.orderField(), true));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof WorkerQuery query && criteria.equals(query.criteria);
    }

    @Override
    public int hashCode() {
        return criteria.hashCode();
    }

    @Override
    public String toString() {
        return criteria.toString();
    }
}
