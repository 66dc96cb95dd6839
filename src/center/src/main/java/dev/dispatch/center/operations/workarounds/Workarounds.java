package dev.dispatch.center.operations.workarounds;

import java.security.Security;
import java.util.List;
import java.util.Locale;
import org.springframework.boot.SpringApplication;

/** Applies the workarounds of a center's process, in the order that they need. */
public final class Workarounds {
    private static final String PARALLELISM = "java.util.concurrent.ForkJoinPool.common.parallelism";

    private Workarounds() {}

    /** Changes settings of the whole JVM. Must be called first, because most of them are read only once. */
    public static void prepareJvm(String[] arguments) {
        ignoreSettingsOfOtherPrograms();
        PrecomputedBeans.switchOffIfUnfit(arguments);
        // Spring Boot would prepare parts in the background, among them a second JSON library, which only the API
        // description uses
        System.setProperty("spring.backgroundpreinitializer.ignore", "true");
        // The JVM would remember for 10 s that the name of another center was unknown
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        // With one or two processors, Hazelcast starts a thread for each answer of another center
        // instead of using the common pool. That tripled the cost of enlisting a superhero.
        if (System.getProperty(PARALLELISM) == null && Runtime.getRuntime().availableProcessors() <= 2) {
            System.setProperty(PARALLELISM, "2");
        }
        UnreadErrors.install(); // only now: its waiting thread creates the common pool
    }

    /** Runs the application with a log that never blocks, and a shutdown hook that does not interrupt the start. */
    public static void run(SpringApplication application, String[] arguments) {
        application.addInitializers(context -> UnreadLog.install());
        new ShutdownHook().run(application, arguments);
    }

    /**
     * All texts are English, and programs read most of them, so numbers must not follow the language of the machine.
     * Variables named DEBUG and TRACE are usually meant for other programs; with Spring Boot they would flood the log.
     */
    private static void ignoreSettingsOfOtherPrograms() {
        Locale.setDefault(Locale.ENGLISH);
        for (String name : List.of("debug", "trace")) {
            if (System.getProperty(name) == null) {
                System.setProperty(name, "false");
            }
        }
    }
}
