package dev.dispatch.engine.spring;

import dev.dispatch.settings.ProcessShutdown;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringBootExceptionReporter;
import org.springframework.core.annotation.Order;

/**
 * Logs one line instead of an error if a stop of the process has ended the start of the engine, or a call of the
 * starting application. Spring Boot still reports the application's own failures.
 */
@Order(0) // before the failure analyzers of Spring Boot
class StoppedStartReporter implements SpringBootExceptionReporter {
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    @Override
    public boolean reportException(Throwable failure) {
        for (Throwable cause = failure; cause != null && ProcessShutdown.inProgress(); cause = cause.getCause()) {
            if (cause instanceof StartRefusedException || cause instanceof WorkersUnavailableException) {
                log.info("Stopped during the start");
                return true;
            }
        }
        return false;
    }
}
