package dev.dispatch.center.superhero.registry;

import dev.dispatch.center.settings.CountFormat;
import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.worker.Status;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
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
        Selection selection,
        int count,
        Instant enlistedBefore,
        Instant dueAt,
        Step step,
        @Nullable Requester requester) {
    /** The audit trail names the heroes of a plan until their names have this many characters. */
    private static final int MAX_NAMES_LENGTH = 1_000;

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

    /** The first of some terminations that includes a hero; null if none does. */
    public static @Nullable Termination of(Status<Superhero> hero, List<Termination> plans) {
        return plans.stream().filter(plan -> plan.includes(hero)).findFirst().orElse(null);
    }

    boolean includes(Status<Superhero> hero) {
        return selection.includes(hero.name()) && hero.state().career().enlistedAt() < enlistedBefore.toEpochMilli();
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
