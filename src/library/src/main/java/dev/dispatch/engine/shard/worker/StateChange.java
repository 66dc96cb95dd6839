package dev.dispatch.engine.shard.worker;

/** What a new state from an update or a put means for the present turn of its worker. */
public enum StateChange {
    /** The turn keeps its id, and also a delay that it has asked for. */
    SAME_SCHEDULE,
    /** The turn keeps its id, and gets the deadline of the new state. */
    SAME_TURN,
    /** The turn gets another id too, unless the state is the same. */
    OTHER_TURN
}
