package dev.dispatch.engine.settings;

import java.util.Optional;
import java.util.ServiceLoader;

/**
 * The words of the engine's messages. They say "instance", and name settings by their properties. A program with other words registers an
 * implementation as a service.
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
