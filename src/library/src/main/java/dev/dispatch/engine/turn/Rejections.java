package dev.dispatch.engine.turn;

import dev.dispatch.engine.turn.observation.CauseChain;
import dev.dispatch.worker.MessageRejectedException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Describes a {@link MessageRejectedException} so that a caller at another instance recognizes it, also if it was wrapped or is of a subclass. */
public final class Rejections {

    private static final String TYPE = MessageRejectedException.class.getSimpleName();
    private static final Pattern DESCRIPTION = Pattern.compile(TYPE + "(?: \\(\\S*\\))?: ?(.*)");

    private Rejections() {}

    /** Null if the failure is no rejection. */
    static @Nullable String describe(CauseChain causes) {
        for (Throwable cause : causes.chain()) {
            if (cause instanceof MessageRejectedException) {
                String type = cause.getClass().getSimpleName();
                return CauseChain.line(TYPE + (type.equals(TYPE) ? "" : " (" + type + ")") + ": " + cause.getMessage());
            }
        }
        return null;
    }

    /** The reason in the description of a rejection; null for any other failure. */
    public static @Nullable String reasonOf(String failure) {
        Matcher rejection = DESCRIPTION.matcher(failure);
        return rejection.matches() ? rejection.group(1) : null;
    }
}
