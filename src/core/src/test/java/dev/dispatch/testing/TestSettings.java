package dev.dispatch.testing;

import dev.dispatch.engine.settings.DispatchProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.mock.env.MockEnvironment;

/** Binds the settings of a center without starting it. */
public final class TestSettings {
    private TestSettings() {}

    /** Settings of the form {@code dispatch.…=value}; the others have their defaults. */
    public static DispatchProperties of(String... settings) {
        MockEnvironment environment = new MockEnvironment();
        TestPropertyValues.of(settings).applyTo(environment);
        return Binder.get(environment).bindOrCreate("dispatch", DispatchProperties.class);
    }
}
