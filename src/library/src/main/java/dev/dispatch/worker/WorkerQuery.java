package dev.dispatch.worker;

import dev.dispatch.engine.shard.common.WorkerName;
import dev.dispatch.engine.shard.query.NameFilter;
import dev.dispatch.engine.shard.query.Order;
import dev.dispatch.engine.shard.query.Query;
import dev.dispatch.engine.shard.query.SearchText;
import dev.dispatch.engine.shard.query.Selection;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/**
 * Selects and sorts workers, for {@link Workers#page}, {@link Workers#count}, {@link Workers#terminateAll} and
 * {@link Workers#eraseAll}. Immutable: each method returns a new query. A worker must pass all filters.
 *
 * <pre>{@code
 * WorkerQuery.all().where("customer", "Ada").where("step", Step.OPEN).orderByEnlistment()
 * }</pre>
 *
 * <p>A query has one order, and the name breaks its ties. A second order throws an {@link IllegalStateException}.
 *
 * <p>An empty text is no filter in {@code page} and {@code count}, because search boxes begin empty. But
 * {@code terminateAll} and {@code eraseAll} refuse a blank prefix or part of a name.
 *
 * <p>A <em>field</em> is a component or a property of the state, by its name in Java. Dots lead into nested objects and
 * maps with strings as keys, as in {@code address.city}. The last key may have dots itself, as in
 * {@code labels.app.kubernetes.io/name}. The field must hold a single value, such as a text, a number, a boolean, an
 * enum constant, a time or an id. An object or a list can only be compared with null. A field is null if its
 * {@code Optional} is empty, if its subtype lacks it, or if the path to it ends early.
 *
 * <p>The method that runs a query throws an {@link IllegalArgumentException} for a field that it cannot compare, such
 * as one with {@code @JsonFormat}.
 *
 * <p>There is no index. A query with a field reads that field from the stored JSON of each worker that passes the other
 * filters. So it sees a field that an older state lacks as null, 0 or false, even if a constructor fills it in.
 */
public final class WorkerQuery {

    private static final WorkerQuery ALL = new WorkerQuery(new Query(Selection.ALL, List.of(), null, null, false));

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
        /** Dispatch itself has paused it; see {@link Status#gaveUp}. */
        GAVE_UP,
        /** Its mailbox is not empty. */
        HAS_MESSAGES,
        /** It has no next turn. */
        UNSCHEDULED
    }

    /** The engine reads it by reflection, so that it stays out of the API. */
    private final Query query;

    private WorkerQuery(Query query) {
        this.query = query;
    }

    /** All workers, in the order of their names. */
    public static WorkerQuery all() {
        return ALL;
    }

    /**
     * Only workers whose name begins with exactly this text, such as {@code tenant + "/"}.
     *
     * @throws IllegalArgumentException if no name in its {@linkplain Workers#normalize normal form} can begin so
     * @throws IllegalStateException if this query has a prefix already
     */
    public WorkerQuery nameStartsWith(String prefix) {
        Objects.requireNonNull(prefix, "The prefix is null");
        Assert.state(!StringUtils.hasLength(names().prefix()), "A query can have only one prefix");
        return with(query.selection().with(names().startingWith(prefix)));
    }

    /**
     * Only workers whose name contains this text, ignoring case. A space at its start or end counts.
     *
     * @throws IllegalStateException if this query has such a text already
     */
    public WorkerQuery nameContains(String part) {
        Objects.requireNonNull(part, "The part of the name is null");
        Assert.state(
                !StringUtils.hasLength(SearchText.textOf(names().part())), "A query can have only one part of a name");
        return with(query.selection().with(names().containing(part)));
    }

    /**
     * Only workers with one of these names. An empty collection selects none.
     *
     * @throws IllegalArgumentException if a name is not in its {@linkplain Workers#normalize normal form}
     * @throws IllegalStateException if this query has such names already
     */
    public WorkerQuery nameIn(Collection<String> names) {
        Assert.state(!names().isListed(), "A query can have only one list of names");
        return with(query.selection()
                .with(names().among(
                                names.stream().map(WorkerName::requireUnchanged).toList())));
    }

    /** Returns a test of whether a name passes this query's filters of names. It ignores the other filters. */
    public Predicate<String> namePredicate() {
        return names().matcher();
    }

    private NameFilter names() {
        return query.selection().names();
    }

    /**
     * Only living workers in this condition.
     *
     * @throws IllegalStateException if this query has a condition already
     */
    public WorkerQuery status(Condition condition) {
        Assert.state(query.selection().condition() == Selection.Condition.ANY, "A query can have only one status");
        return with(query.selection().inCondition(Selection.Condition.valueOf(condition.name()), 0, 0));
    }

    /**
     * Only workers whose state has this value in a field. The value must have the type of the field, except that all
     * numbers are compared by their value. Times are equal if they mean the same instant.
     */
    public WorkerQuery where(String field, @Nullable Object value) {
        Query.Equality added = new Query.Equality(Objects.requireNonNull(field, "The field is null"), value);
        List<Query.Equality> values =
                Stream.concat(query.values().stream(), Stream.of(added)).toList();
        return new WorkerQuery(
                new Query(query.selection(), values, query.key(), query.orderField(), query.isDescending()));
    }

    /** Only workers that were enlisted in an earlier millisecond. */
    public WorkerQuery enlistedBefore(Instant time) {
        boolean isEarlier = time.isBefore(Instant.ofEpochMilli(Long.MAX_VALUE));
        long millis = time.isBefore(Instant.EPOCH) ? 0 : isEarlier ? time.toEpochMilli() : Long.MAX_VALUE;
        return with(query.selection().until(millis - 1));
    }

    private WorkerQuery with(Selection selection) {
        return new WorkerQuery(
                new Query(selection, query.values(), query.key(), query.orderField(), query.isDescending()));
    }

    /**
     * Sorts by a field of the state, instead of the name. Null comes first, texts ignore case, and enum constants have
     * the order of their declaration. A {@code UUID} or another id sorts like its stored text or number. A field whose
     * JSON has no order is refused, such as a {@code Period}, or a date that begins with the day.
     */
    public WorkerQuery orderBy(String field) {
        return orderBy(Order.Key.FIELD, Objects.requireNonNull(field, "The field is null"));
    }

    /** Sorts by the millisecond of the enlistment, the oldest worker first. */
    public WorkerQuery orderByEnlistment() {
        return orderBy(Order.Key.ENLISTMENT, null);
    }

    /** Sorts by {@link Status#nextTurn}. Workers without a next turn come last. */
    public WorkerQuery orderByNextTurn() {
        return orderBy(Order.Key.NEXT_TURN, null);
    }

    /** Sorts by {@link Status#instance}. */
    public WorkerQuery orderByInstance() {
        return orderBy(Order.Key.INSTANCE, null);
    }

    /**
     * Sorts the {@linkplain Condition#FAILING failing} workers first, beginning with the most failed attempts in a row.
     */
    public WorkerQuery orderByFailingFirst() {
        return orderBy(Order.Key.HEALTH, null);
    }

    private WorkerQuery orderBy(Order.Key key, @Nullable String field) {
        Assert.state(query.key() == null, "A query can have only one order; the name breaks its ties");
        return new WorkerQuery(new Query(query.selection(), query.values(), key, field, query.isDescending()));
    }

    /** Sorts from the last to the first. */
    public WorkerQuery descending() {
        return new WorkerQuery(new Query(query.selection(), query.values(), query.key(), query.orderField(), true));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof WorkerQuery that && query.equals(that.query);
    }

    @Override
    public int hashCode() {
        return query.hashCode();
    }

    @Override
    public String toString() {
        return query.toString();
    }
}
