package dev.dispatch.engine.console;

import dev.dispatch.worker.Workers;
import java.security.Principal;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.web.servlet.function.ServerRequest;

/** Logs who has changed what. States stay out of the log. */
final class AuditLog {
    /** These characters are replaced, so that a worker's name cannot forge a line of the log. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private AuditLog() {}

    /** Logs a change, such as "paused 3 of mails", with the user and the address of the request. */
    static void log(ServerRequest request, String change) {
        String user = request.principal().map(Principal::getName).orElse("A user without a login");
        String line = "%s (%s) %s".formatted(user, request.servletRequest().getRemoteAddr(), change);
        log.info("Console: {}", UNPRINTABLE.matcher(line).replaceAll("?"));
    }
}
