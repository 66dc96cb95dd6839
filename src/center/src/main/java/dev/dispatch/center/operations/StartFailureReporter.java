package dev.dispatch.center.operations;

import dev.dispatch.center.settings.Variables;
import dev.dispatch.settings.InvalidSettingsException;
import dev.dispatch.settings.ProcessShutdown;
import dev.dispatch.settings.StartRefusedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringBootExceptionReporter;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Logs one line for a failed start that the user can fix. For an invalid setting, the line has the environment
 * variable, the value and the allowed values. Spring Boot reports all other failures.
 */
// not a FailureAnalyzer: Spring Boot logs an analysis as a banner of several lines
@Order(Ordered.HIGHEST_PRECEDENCE)
class StartFailureReporter implements SpringBootExceptionReporter {

    private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("dispatch");
    private static final Logger log = LoggerFactory.getLogger(StartFailureReporter.class);

    @Override
    public boolean reportException(Throwable failure) {

        if (ProcessShutdown.inProgress()) {
            log.info("Stopped during the start");
            log.debug("The start failed after the process was told to stop", failure);
            return true;
        }
        String reason = reason(failure);
        if (reason == null) {
            return false;
        }
        log.error(reason);
        return true;
    }

    static @Nullable String reason(@Nullable Throwable failure) {
        if (failure == null) {
            return null;
        }
        if (failure instanceof InvalidSettingsException invalid) {
            return Variables.replaceSettings(invalid.withNames(Variables::of).getMessage());
        }
        if (failure instanceof StartRefusedException) {
            return Variables.replaceSettings(failure.getMessage());
        }
        if (failure instanceof BindException invalid
                && (PREFIX.equals(invalid.getName()) || PREFIX.isAncestorOf(invalid.getName()))) {
            return reason(InvalidSettingsException.of(invalid));
        }
        return reason(failure.getCause());
    }
}
