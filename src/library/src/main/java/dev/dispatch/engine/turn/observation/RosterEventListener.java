package dev.dispatch.engine.turn.observation;

import dev.dispatch.engine.model.value.RosterEvents;

/** Listens to the events of the rosters that this instance owns. */
@FunctionalInterface
public interface RosterEventListener {
    /**
     * Runs on the thread of the turn loop, so it must not block. The events have replies only if no save will send
     * those replies soon.
     */
    void on(String kind, int roster, RosterEvents events);
}
