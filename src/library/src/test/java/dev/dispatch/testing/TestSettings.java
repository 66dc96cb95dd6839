package dev.dispatch.testing;

import dev.dispatch.settings.DispatchProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.mock.env.MockEnvironment;

/** Binds settings without starting anything. */
public final class TestSettings {
    private TestSettings() {}

    /** Settings of the form {@code dispatch.…=value}; the others have their defaults. */
    public static DispatchProperties of(String... settings) {
        return of(DispatchProperties.class, settings);
    }

    public static <T> T of(Class<T> type, String... settings) {
        MockEnvironment environment = new MockEnvironment();
        TestPropertyValues.of(settings).applyTo(environment);
        return Binder.get(environment).bindOrCreate("dispatch", type);
    }
}
