package dev.dispatch.engine.console;

import dev.dispatch.engine.registry.protocol.WorkerCommand;
import dev.dispatch.engine.roster.application.MessageSelection;
import dev.dispatch.engine.roster.application.NewWorker;
import dev.dispatch.engine.roster.application.WorkerRoster;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;

/** An operator's change of messages. It answers how many it has changed, and is idempotent for each command id. */
interface MailCommand extends WorkerCommand<Integer> {
    /** Must select by names, because a search may match other names on a backup with another JDK. */
    MessageSelection selection();

    @Override
    default Predicate<String> affectedNames() {
        return selection().workers().selectsName();
    }

    record Retry(UUID command, MessageSelection selection, List<NewWorker> initial, int limit, long now)
            implements MailCommand {
        @Override
        public Integer run(WorkerRoster roster) {
            return roster.processedCommands()
                    .once(command, now, () -> roster.mailOperations().retry(selection, initial, limit, now));
        }
    }

    record Discard(UUID command, MessageSelection selection, long now) implements MailCommand {
        @Override
        public Integer run(WorkerRoster roster) {
            return roster.processedCommands()
                    .once(command, now, () -> roster.mailOperations().discard(selection, now));
        }
    }
}
