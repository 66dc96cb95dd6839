package dev.dispatch.center.cluster;

import org.springframework.util.ErrorHandler;

/** Gives each background task a handler that logs and counts what the task throws. */
@FunctionalInterface
public interface TaskFailures {
    ErrorHandler of(String task);
}
