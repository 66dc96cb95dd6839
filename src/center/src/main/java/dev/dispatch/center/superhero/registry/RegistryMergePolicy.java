package dev.dispatch.center.superhero.registry;

import dev.dispatch.grid.registry.RosterMergePolicy;

/** Also takes the later state of a planned termination. Travels by its class name. */
public class RegistryMergePolicy extends RosterMergePolicy {
    @Override
    protected Object combine(Object present, Object other) {
        return present instanceof PlannedTermination plan
                ? PlannedTermination.later(plan, (PlannedTermination) other)
                : super.combine(present, other);
    }
}
