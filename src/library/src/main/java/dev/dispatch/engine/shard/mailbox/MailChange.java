package dev.dispatch.engine.shard.mailbox;

/** Something that must be saved in one transaction with the state of a worker. */
public interface MailChange {

    /** The name of that worker. */
    String name();

    /** A later change with an equal identity replaces this one. Its hash code is the same in all processes. */
    Object identity();
}
