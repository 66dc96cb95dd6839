package dev.dispatch.engine.shard.mailbox;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The text of a {@code MessageRejectedException}, by which shards, callers and the console tell it from a failure. */
public final class Rejections {
    private static final String TYPE = "MessageRejectedException";
    private static final Pattern DESCRIPTION = Pattern.compile(TYPE + "(?: \\(\\S*\\))?: ?(.*)");

    private Rejections() {}

    /** The exception may be of a subclass. */
    public static String describe(Throwable rejection) {
        String type = rejection.getClass().getSimpleName();
        return TYPE + (type.equals(TYPE) ? "" : " (" + type + ")") + ": " + rejection.getMessage();
    }

    /** The reason in the description of a rejection; null for any other failure. */
    public static @Nullable String reasonOf(String failure) {
        Matcher rejection = DESCRIPTION.matcher(failure);
        return rejection.matches() ? rejection.group(1) : null;
    }
}
