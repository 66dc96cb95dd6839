package dev.dispatch.engine.console;

import dev.dispatch.engine.call.KindClient;
import dev.dispatch.engine.cluster.RosterClient;
import dev.dispatch.engine.model.query.MessageSelection;
import dev.dispatch.engine.model.query.SearchText;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;

/**
 * Resolves a search of the JSON of dead letters to their ids. A command cannot carry the text instead, because a roster
 * lacks the JSON that has moved to the store.
 *
 * <p>The search ignores case, and reads all stored dead letters of the kind.
 */
final class DeadLetterSearch {
    private DeadLetterSearch() {}

    /** Returns a client that sees only the dead letters whose JSON contains the text, or all if the text is null. */
    static MailClient narrow(KindClient<?> kind, MessageSelection selection, @Nullable String text) {
        if (text == null) {
            return new MailClient(kind);
        }
        Assert.isTrue(!text.isEmpty(), "body must not be empty");
        SearchText search = QueryParameters.jsonText("body", text);
        Map<Integer, Set<UUID>> matches = new HashMap<>();
        BiConsumer<Integer, Set<UUID>> add = (key, ids) ->
                matches.computeIfAbsent(key, any -> new HashSet<>()).addAll(ids);
        // The rosters first, because a body can move from there to the store meanwhile
        RosterClient rosters = kind.rosters();
        rosters.query(rosters.keys(), new MailQueries.SearchBodies(selection, search))
                .forEach((key, ids) -> add.accept(key, ids.all()));
        kind.storeReader()
                .ifPresent(store ->
                        store.searchDeadLetters(kind.kind().name(), search).forEach(add));
        return new MailClient(kind).limitedTo(matches);
    }
}
