package dev.dispatch.center.superhero.registry;

import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.worker.Status;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A termination that can be undone until it begins.
 *
 * @param count the number of selected heroes when it was planned
 * @param enlistedBefore later heroes are not selected
 */
public record Termination(UUID id, Selection selection, int count, Instant enlistedBefore, Instant dueAt, Step step) {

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

    /** Takes a step, unless the other one came first. */
    Termination decide(Step next) {
        return step == Step.PLANNED ? new Termination(id, selection, count, enlistedBefore, dueAt, next) : this;
    }
}
