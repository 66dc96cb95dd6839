package dev.dispatch.testing;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;

/** Logs the warnings of a class during each test. Without an application context, tests log only errors. */
public record LoggedWarnings(Class<?> type) implements BeforeEachCallback, AfterEachCallback {

    @Override
    public void beforeEach(ExtensionContext context) {
        setLevel(LogLevel.WARN);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        setLevel(null);
    }

    private void setLevel(@Nullable LogLevel level) {
        LoggingSystem.get(type.getClassLoader()).setLogLevel(type.getName(), level);
    }
}
