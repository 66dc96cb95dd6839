package dev.dispatch.engine.turn;

import dev.dispatch.engine.model.value.RosterEvents;

/** Listens to the news of the rosters that this instance owns. */
@FunctionalInterface
public interface RosterEventListener {
    RosterEventListener NONE = (kind, roster, news) -> {};

    /**
     * Runs on the thread of the {@link TurnLoop}, so it must not block. The news have replies only if no save will send
     * those replies soon.
     */
    void on(String kind, int roster, RosterEvents news);
}
