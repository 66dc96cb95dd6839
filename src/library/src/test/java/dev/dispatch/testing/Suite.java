package dev.dispatch.testing;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * The three suites, in the order of their cost. Each test belongs to exactly one. The system property {@code suites}
 * selects the suites that run, separated by commas. Without that property all suites run, for example in an IDE.
 */
enum Suite {
    /** Needs only a JDK. {@code bin/test} runs this suite. A test belongs here unless it says otherwise. */
    QUICK,

    /**
     * Starts clusters or other programs, or waits for seconds. {@code bin/test --all} runs this suite after the quick
     * suite.
     */
    SLOW,

    /**
     * Takes too long for each change, or needs Docker, Firefox, MariaDB or Prometheus. {@code .ci/nightly} runs this
     * suite.
     */
    NIGHTLY;

    /**
     * The suite of a test with these tags. An integration test is at least slow, because it needs the packaged jars.
     */
    static Suite of(Class<?> testClass, Collection<String> tags) {
        Suite least = testClass.getNestHost().getName().endsWith("IT") ? SLOW : QUICK;
        return tags.stream().map(Suite::valueOf).reduce(least, Suite::atLeast);
    }

    static List<Suite> selected() {
        String names = System.getProperty("suites", "");
        return names.isEmpty()
                ? List.of(values())
                : Stream.of(names.split(",", -1)).map(Suite::valueOf).toList();
    }

    Suite atLeast(Suite other) {
        return compareTo(other) < 0 ? other : this;
    }

    /** Fails a test of a cheaper suite that uses this program, also on a machine that has the program. */
    void requireFor(String program) {
        if (selected().stream().allMatch(running -> running.compareTo(this) < 0)) {
            throw new AssertionError("A test that needs %s belongs in the suite %s".formatted(program, this));
        }
    }
}
