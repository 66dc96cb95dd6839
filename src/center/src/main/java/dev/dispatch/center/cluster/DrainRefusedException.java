package dev.dispatch.center.cluster;

import dev.dispatch.center.settings.Variables;

/** A center cannot be drained or resumed now. The message tells the user why. */
public class DrainRefusedException extends RuntimeException {

    DrainRefusedException(RuntimeException cause) {
        super(Variables.replaceSettings(cause.getMessage()), cause);
    }
}
