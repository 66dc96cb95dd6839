package dev.dispatch.engine.console;

import static dev.dispatch.engine.cluster.member.RecordCodec.recordType;

import dev.dispatch.engine.cluster.member.CompactType;
import dev.dispatch.engine.cluster.protocol.MailCommand;
import dev.dispatch.engine.shard.query.MessageSelection;
import java.util.List;

/** The Compact types of what only the console sends to shards, and of the answers. */
public final class ConsoleTypes {
    private ConsoleTypes() {}

    public static List<CompactType<?>> all() {
        return List.of(
                recordType("dispatch.message-selection", MessageSelection.class),
                recordType("dispatch.retry-messages", MailCommand.Retry.class),
                recordType("dispatch.discard-messages", MailCommand.Discard.class),
                recordType("dispatch.find-mailbox", MailQueries.FindMailbox.class),
                recordType("dispatch.mailbox", MailQueries.Mailbox.class),
                recordType("dispatch.find-mailbox-heads", MailQueries.FindHeads.class),
                recordType("dispatch.mailbox-heads", MailQueries.Heads.class),
                recordType("dispatch.mailbox-head", MailQueries.Head.class),
                recordType("dispatch.find-latest-dead-letters", MailQueries.FindLatest.class),
                recordType("dispatch.latest-dead-letters", MailQueries.Latest.class),
                recordType("dispatch.dead-letter-key", MailQueries.SortKey.class),
                recordType("dispatch.search-bodies", MailQueries.SearchBodies.class),
                recordType("dispatch.message-ids", MailQueries.Ids.class),
                recordType("dispatch.find-messages", MailQueries.FindMessages.class),
                recordType("dispatch.find-retriable", MailQueries.FindRetriable.class),
                recordType("dispatch.messages", MailQueries.Messages.class),
                recordType("dispatch.find-recipients", MailQueries.FindRecipients.class),
                recordType("dispatch.recipients", MailQueries.Recipients.class),
                recordType("dispatch.recipient", MailQueries.Recipient.class));
    }
}
