package dev.dispatch.engine.model;

import dev.dispatch.engine.model.mailbox.Envelope;
import dev.dispatch.engine.model.mailbox.Mailboxes;
import dev.dispatch.engine.model.mailbox.RemovedMessage;
import dev.dispatch.grid.roster.NameIndex;
import java.util.LinkedHashSet;
import java.util.Set;

/** Changes a mailbox together with what depends on it: the next save, and the time at which its worker is due. */
final class MailboxWriter {

    private final EntryColumns workers;
    private final Mailboxes mailboxes;
    private final ChangeTracker changes;
    private final Set<String> vacant = new LinkedHashSet<>();

    MailboxWriter(EntryColumns workers, ChangeTracker changes) {
        this.workers = workers;
        this.mailboxes = workers.mailboxes;
        this.changes = changes;
    }

    void replaceFirst(Envelope envelope) {
        mailboxes.replaceFirst(envelope);
        changes.mailChanged(envelope);
        refresh(envelope.name());
    }

    void remove(Envelope envelope) {
        mailboxes.remove(envelope);
        changes.mailChanged(new RemovedMessage(envelope.name(), envelope.id()));
        refresh(envelope.name());
    }

    void refresh(String name) {
        int slot = workers.find(name);
        if (slot != NameIndex.ABSENT) {
            workers.refresh(slot);
        }
        if (slot == NameIndex.ABSENT && mailboxes.first(name) != null) {
            vacant.add(name);
        } else {
            vacant.remove(name);
        }
    }

    /** The names that have a mailbox but no worker. Only {@link #refresh} may change them. */
    Set<String> vacant() {
        return vacant;
    }
}
