package dev.dispatch.center.superhero.registry;

import dev.dispatch.center.settings.CountFormat;
import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.WorkerQuery;
import dev.dispatch.worker.Workers;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

/**
 * A termination that can be undone until it begins.
 *
 * @param count the number of selected heroes when it was planned
 * @param enlistedBefore later heroes are not selected
 * @param requester for the audit trail; null if there are no users
 */
public record Termination(
        UUID id,
        Choice selection,
        int count,
        Instant enlistedBefore,
        Instant dueAt,
        Step step,
        @Nullable Requester requester) {
    /** The audit trail names the heroes of a plan until their names have this many characters. */
    private static final int MAX_NAMES_LENGTH = 1_000;

    /**
     * The heroes that a user has chosen, in the form in which a query can be stored.
     *
     * @param search part of the names; empty for all heroes, and null if the {@code names} count
     */
    public record Choice(List<String> names, @Nullable String search) {
        public static Choice named(List<String> names) {
            return new Choice(names.stream().map(Workers::normalize).distinct().toList(), null);
        }

        public static Choice matching(String search) {
            return new Choice(List.of(), search);
        }

        WorkerQuery query() {
            WorkerQuery all = WorkerQuery.all();
            return search == null ? all.nameIn(names) : search.isEmpty() ? all : all.nameContains(search);
        }

        /** Whether both may include the same hero; assumed of two searches. */
        boolean mayOverlap(Choice other) {
            return search == null
                    ? names.stream().anyMatch(other.query().namePredicate())
                    : other.search != null || other.mayOverlap(this);
        }
    }

    /** A user, and the address of that user's request. */
    public record Requester(String user, String address) {}

    /** The event that the heroes of a user's plan have ended. */
    public record Executed(Requester requester, String description, String center) {}

    /** A plan is undone or begun, never both. */
    public enum Step {
        PLANNED,
        BEGUN,
        UNDONE
    }

    /** Returns a function that finds the first of some terminations that includes a hero, or else null. */
    public static Function<Status<Superhero>, @Nullable Termination> among(List<Termination> plans) {
        List<Predicate<String>> names =
                plans.stream().map(plan -> plan.heroes().namePredicate()).toList();
        return hero -> IntStream.range(0, plans.size())
                .filter(index -> names.get(index).test(hero.name()))
                .mapToObj(plans::get)
                .filter(plan -> hero.state().career().enlistedAt() < plan.enlistedBefore.toEpochMilli())
                .findFirst()
                .orElse(null);
    }

    /** A hero that has taken a name since the plan is not among them. */
    WorkerQuery heroes() {
        return selection.query().enlistedBefore(enlistedBefore);
    }

    /** The name of its only hero, or the number of its heroes. */
    public String subject() {
        return selection.names().size() == 1 ? selection.names().get(0) : CountFormat.superheroes(count);
    }

    /** Such as "2 superheroes (plan …): Batman, Robin". */
    public String describe(int heroes) {
        String search = selection.search();
        List<String> names = selection.names();
        if (search != null) {
            return "%s%s (plan %s)"
                    .formatted(CountFormat.superheroes(heroes), search.isEmpty() ? "" : " that match " + search, id);
        }
        return names.size() == 1
                ? "%s (plan %s)".formatted(names.get(0), id)
                : "%s (plan %s): %s"
                        .formatted(
                                CountFormat.superheroes(heroes),
                                id,
                                StringUtils.truncate(String.join(", ", names), MAX_NAMES_LENGTH));
    }

    /** Takes a step, unless the other one came first. */
    Termination decide(Step next) {
        return step == Step.PLANNED
                ? new Termination(id, selection, count, enlistedBefore, dueAt, next, requester)
                : this;
    }
}
