package dev.dispatch.engine.model.value;

import dev.dispatch.engine.model.mailbox.MailCount;

/**
 * The numbers of workers and of their messages, and the estimated heap for one replica of their rosters.
 *
 * @param gaveUp the workers that Dispatch itself has paused, after failures or after crashes
 */
public record RosterCount(long workers, long failing, long paused, long gaveUp, MailCount mail, long bytes) {
    public static final RosterCount NONE = new RosterCount(0, 0, 0, 0, MailCount.NONE, 0);

    public RosterCount plus(RosterCount other) {
        return new RosterCount(
                workers + other.workers,
                failing + other.failing,
                paused + other.paused,
                gaveUp + other.gaveUp,
                mail.plus(other.mail),
                bytes + other.bytes);
    }
}
