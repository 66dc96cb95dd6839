package dev.dispatch.registry.protocol;

import dev.dispatch.center.superhero.registry.PlannedTermination;
import dev.dispatch.grid.registry.RosterMergePolicy;

/**
 * Also takes the later state of a planned termination. Earlier centers send and expect a class of exactly this name.
 */
public class RegistryMergePolicy extends RosterMergePolicy {
    @Override
    protected Object combine(Object present, Object other) {
        return present instanceof PlannedTermination plan
                ? PlannedTermination.later(plan, (PlannedTermination) other)
                : super.combine(present, other);
    }
}
