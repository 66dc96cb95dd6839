package dev.dispatch.grid.settings;

import java.util.Optional;
import java.util.ServiceLoader;

/**
 * Translates the engine's messages for a center. The messages say "instance" and name properties, while users of a
 * center know centers and environment variables. The translation is loaded by {@link ServiceLoader}. Without one,
 * messages stay as they are.
 */
public abstract class Terms {
    private static final class Loaded {
        static final Optional<Terms> TERMS =
                ServiceLoader.load(Terms.class, Terms.class.getClassLoader()).findFirst();
    }

    /** A message in the words of this program. Pass the template, so that the text of users stays as it is. */
    public static String of(String template) {
        return Loaded.TERMS.map(terms -> terms.translate(template)).orElse(template);
    }

    protected abstract String translate(String template);
}
