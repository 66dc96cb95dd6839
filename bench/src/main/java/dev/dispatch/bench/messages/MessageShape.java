package dev.dispatch.bench.messages;

import java.util.Locale;

/** A load of {@code bench/run messages}. */
public enum MessageShape {
    BUSY("32 callers, one worker"),
    DRAIN("a full mailbox of 1,000 drains"),
    SPREAD("32 callers, 10,000 workers"),
    TRANSACTION("one thread, 500 in a transaction"),
    SEND("one thread, a loop of `send`"),
    LONE("a lone call"),
    BESIDE_BUSY("calls to other workers, while one has 32 callers"),
    BESIDE_DRAIN("calls to other workers, while a mailbox drains");

    private final String title;

    MessageShape(String title) {
        this.title = title;
    }

    public String title() {
        return title;
    }

    /** Whether callers run on all instances. Otherwise, the first instance makes the whole load. */
    public boolean hasManyCallers() {
        return this == BUSY || this == SPREAD || this == BESIDE_BUSY;
    }

    /** Whether the waits are those of occasional calls to other workers. */
    public boolean callsOthers() {
        return this == BESIDE_BUSY || this == BESIDE_DRAIN;
    }

    /** Whether plain rows have an equivalent. */
    public boolean fitsRows() {
        return this != DRAIN && !callsOthers();
    }

    /** The name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
