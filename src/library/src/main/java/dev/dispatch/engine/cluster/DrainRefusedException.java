package dev.dispatch.engine.cluster;

/** An instance cannot be drained or resumed. The message is for users, and says what to do. */
public class DrainRefusedException extends IllegalStateException {
    DrainRefusedException(String message) {
        super(message);
    }
}
