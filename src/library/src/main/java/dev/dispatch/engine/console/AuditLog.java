package dev.dispatch.engine.console;

import dev.dispatch.engine.model.roster.WorkerSearch;
import dev.dispatch.engine.model.roster.WorkerSelection;
import dev.dispatch.worker.Workers;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.Principal;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.web.servlet.function.ServerRequest;

/** Logs who has changed what. States and the bodies of messages stay out of the log. */
final class AuditLog {
    private static final int LOGGED_NAMES = 20;

    /** These characters are replaced, so that a worker's name cannot forge a line of the log. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private AuditLog() {}

    static String describe(WorkerSelection selection) {
        List<String> names = selection.names();
        String search = selection.search();
        WorkerSearch.Filter filter = selection.filter();
        if (search == null) {
            return names.stream()
                    .limit(LOGGED_NAMES)
                    .collect(Collectors.joining("', '", "'", names.size() > LOGGED_NAMES ? "', …" : "'"));
        }
        return "all"
                + (filter == null || filter.condition() == WorkerSearch.Filter.Condition.ANY
                        ? ""
                        : " " + Http.text(filter.condition()))
                + (filter == null || filter.cause() == 0 ? "" : " with the cause " + KindLookup.id(filter.cause()))
                + (search.isEmpty() ? "" : " matching '" + search + "'")
                + (filter != null && filter.readsStates() ? " with a given text in their state" : "");
    }

    /** Stands for the name of an erased worker, because a name can be personal data too. */
    static String hash(String name) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Each JDK must have SHA-256", e);
        }
    }

    /** Logs a change, such as "paused 3 of mails", with the user and the address of the request. */
    static void log(ServerRequest request, String change) {
        String user = request.principal().map(Principal::getName).orElse("A user without a login");
        String line = "%s (%s) %s".formatted(user, request.servletRequest().getRemoteAddr(), change);
        log.info("Console: {}", UNPRINTABLE.matcher(line).replaceAll("?"));
    }
}
