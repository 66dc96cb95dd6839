package dev.dispatch.engine.model;

/** Goes when {@code ApplyOutbox} names {@link RosterMail#TERMINATED}. */
public final class Succession {
    public static final String TERMINATED = RosterMail.TERMINATED;

    private Succession() {}
}
