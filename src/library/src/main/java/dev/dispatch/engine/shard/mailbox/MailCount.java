package dev.dispatch.engine.shard.mailbox;

/**
 * The numbers of waiting messages and of dead letters.
 *
 * @param oldestSentAt of the messages that come next in their mailboxes, in epoch milliseconds; {@link Long#MAX_VALUE}
 *     if none waits
 */
public record MailCount(long waiting, long oldestSentAt, long deadLetters) {

    public static final MailCount NONE = new MailCount(0, Long.MAX_VALUE, 0);

    public MailCount plus(MailCount other) {
        return new MailCount(
                waiting + other.waiting, Math.min(oldestSentAt, other.oldestSentAt), deadLetters + other.deadLetters);
    }
}
