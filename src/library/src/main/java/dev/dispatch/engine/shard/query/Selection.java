package dev.dispatch.engine.shard.query;

import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The workers that a query or a change is about. A worker must pass all filters. Each replica evaluates a selection in
 * the same way, so a command can carry one.
 *
 * @param cause of a {@code FailureGroup} of the failing workers; 0 for any
 * @param now decides which workers are overdue, in epoch milliseconds
 * @param stateText must occur in the JSON of the state; null for any state
 * @param enlistedUntil the latest enlistment that is included, so that a late change spares a namesake
 */
public record Selection(
        NameFilter names,
        Condition condition,
        long cause,
        long now,
        @Nullable SearchText stateText,
        List<StateField.Match> fields,
        long enlistedUntil) {
    public static final Selection ALL =
            new Selection(NameFilter.ALL, Condition.ANY, 0, 0, null, List.of(), Long.MAX_VALUE);

    /** {@code WorkerQuery.Condition} explains the constants of living workers. */
    public enum Condition {
        ANY,
        FAILING,
        RUNNING,
        OVERDUE,
        PAUSED,
        GAVE_UP,
        HAS_MESSAGES,
        UNSCHEDULED,
        ENDED
    }

    public static Selection of(String name) {
        return ALL.named(List.of(name));
    }

    /** Replaces the filter of names by a list. */
    public Selection named(Collection<String> list) {
        return with(NameFilter.of(list));
    }

    public Selection with(NameFilter filter) {
        return new Selection(filter, condition, cause, now, stateText, fields, enlistedUntil);
    }

    public Selection inCondition(Condition wanted, long wantedCause, long time) {
        return new Selection(names, wanted, wantedCause, time, stateText, fields, enlistedUntil);
    }

    public Selection withState(@Nullable SearchText text, List<StateField.Match> matches) {
        return new Selection(names, condition, cause, now, text, matches, enlistedUntil);
    }

    /** Keeps an earlier limit. */
    public Selection until(long enlistment) {
        return new Selection(names, condition, cause, now, stateText, fields, Math.min(enlistment, enlistedUntil));
    }

    public boolean readsStates() {
        return !fields.isEmpty() || (stateText != null && !stateText.text().isEmpty());
    }

    /** Whether the name alone decides. Only such a selection includes what is kept under a name without a worker. */
    public boolean isByName() {
        return condition == Condition.ANY && !readsStates() && enlistedUntil == Long.MAX_VALUE;
    }

    /**
     * Refuses a blank text before a change. A list takes an empty text for no filter, because search boxes begin empty.
     * But a change would hit all workers because of one unset variable.
     */
    public void requireNoBlankText() {
        if (Stream.of(names.prefix(), SearchText.textOf(names.part()), SearchText.textOf(stateText))
                .anyMatch(text -> text != null && text.isBlank())) {
            throw new IllegalArgumentException("A text of this query is blank, so the change could hit all workers."
                    + " Nothing was changed. If you mean all workers, leave out that filter");
        }
    }

    /** Tests the JSON of a state. */
    public Predicate<byte[]> stateMatcher() {
        Predicate<byte[]> matcher = stateText == null ? _ -> true : stateText.jsonMatcher();
        for (StateField.Match field : fields) {
            matcher = matcher.and(field::test);
        }
        return matcher;
    }

    public boolean includesEnded() {
        return condition == Condition.ANY || condition == Condition.ENDED;
    }

    /** Tests an ended worker. A living one needs its shard, which knows its condition. */
    public Predicate<WorkerSnapshot> endedMatcher() {
        Predicate<String> name = names.matcher();
        Predicate<byte[]> state = stateMatcher();
        return ended -> includesEnded()
                && ended.enlistedAt() <= enlistedUntil
                && name.test(ended.name())
                && state.test(ended.entry().state());
    }
}
