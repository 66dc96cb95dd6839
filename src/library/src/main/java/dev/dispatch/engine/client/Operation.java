package dev.dispatch.engine.client;

/** The methods of {@code Workers} and {@code OnCommit}, as far as {@link CallerRules} must tell them apart. */
enum Operation {
    /** A method that asks only the shards, such as {@code find}. */
    READ("", ""),

    /** The part of {@code findEnded} that asks the store. */
    FIND_ENDED("findEnded", ""),

    ENLIST("enlist", "%s.enlist"),
    PUT("put", "%s.put"),
    UPDATE("update", "%1$s.send with a Receiver, or %1$s.put"),
    SEND("send", "%s.send"),
    SEND_WITH_KEY("send", "%s.send"),
    CALL("call", "%s.send"),
    CALL_WITH_KEY("call", "%s.send"),
    RUN("run", "%s.run"),
    PAUSE("pause", "%s.pause"),
    RESUME("resume", "%s.resume"),
    TERMINATE("terminate", "%s.terminate"),
    TERMINATE_ALL("terminateAll", "%s.terminate for each worker that page finds"),
    ERASE("erase", ""),
    ERASE_ALL("eraseAll", ""),

    /** Each method of {@code onCommit()}. */
    ON_COMMIT("onCommit()", ""),

    /** Each method of {@code afterTurn(turn)}. */
    AFTER_TURN("afterTurn(turn)", "");

    /** For messages. */
    final String method;

    private final String deferred;

    Operation(String method, String deferred) {
        this.method = method;
        this.deferred = deferred;
    }

    /** Says how {@link #ON_COMMIT} or {@link #AFTER_TURN} makes the change of this operation. */
    String deferredBy(Operation other) {
        return deferred.formatted(other.method);
    }

    boolean isCall() {
        return this == CALL || this == CALL_WITH_KEY;
    }
}
