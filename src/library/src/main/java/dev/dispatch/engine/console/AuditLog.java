package dev.dispatch.engine.console;

import dev.dispatch.engine.shard.query.NameFilter;
import dev.dispatch.engine.shard.query.SearchText;
import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.engine.shard.query.Selection.Condition;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.Principal;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.function.ThrowingSupplier;
import org.springframework.web.servlet.function.ServerRequest;

/** Logs who has changed what. States and the bodies of messages stay out of the log. */
final class AuditLog {
    private static final int LOGGED_NAMES = 20;

    /** These characters are replaced, so that a worker's name cannot forge a line of the log. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private AuditLog() {}

    static String describe(Selection selection) {
        NameFilter filter = selection.names();
        List<String> names = filter.list();
        if (filter.isListed()) {
            return names.stream()
                    .limit(LOGGED_NAMES)
                    .collect(Collectors.joining("', '", "'", names.size() > LOGGED_NAMES ? "', …" : "'"));
        }
        return "all"
                + (selection.condition() == Condition.ANY ? "" : " " + Http.text(selection.condition()))
                + (selection.cause() == 0 ? "" : " with the cause " + KindLookup.id(selection.cause()))
                + (filter.prefix() == null ? "" : " beginning with '" + filter.prefix() + "'")
                + (filter.part() == null ? "" : " matching '" + filter.part().text() + "'")
                + (selection.readsStates() ? " with a given text in their state" : "");
    }

    /** Like {@link #describe}, with hashes in the place of names and their parts. */
    static String describeErased(Selection selection) {
        NameFilter filter = selection.names();
        NameFilter hashed = new NameFilter(
                filter.isListed(),
                filter.list().stream().map(AuditLog::hash).toList(),
                filter.prefix() == null ? null : hash(filter.prefix()),
                filter.part() == null ? null : SearchText.of(hash(filter.part().text())));
        return describe(selection.with(hashed)) + " (texts as SHA-256)";
    }

    /** Stands for the name of an erased worker, because a name can be personal data too. */
    static String hash(String name) {
        MessageDigest sha =
                ThrowingSupplier.of(() -> MessageDigest.getInstance("SHA-256")).get();
        return HexFormat.of().formatHex(sha.digest(name.getBytes(StandardCharsets.UTF_8)));
    }

    /**
     * Makes a change, and logs it. A change whose outcome is unknown is logged too.
     *
     * @param done describes the change by its result; null if nothing has changed
     * @param attempted follows the words "may have"
     */
    static <R> R logged(
            ServerRequest request, Supplier<R> change, Function<R, @Nullable String> done, String attempted) {
        try {
            R result = change.get();
            String description = done.apply(result);
            if (description != null) {
                log(request, description);
            }
            return result;
        } catch (WorkersUnavailableException e) {
            log(request, "may have " + attempted);
            throw e;
        }
    }

    /** Logs a change, such as "paused 3 of mails", with the user and the address of the request. */
    static void log(ServerRequest request, String change) {
        String user = request.principal().map(Principal::getName).orElse("A user without a login");
        String line = "%s (%s) %s".formatted(user, request.servletRequest().getRemoteAddr(), change);
        log.info("Console: {}", UNPRINTABLE.matcher(line).replaceAll("?"));
    }
}
