package dev.dispatch.worker;

/** The state of a worker does not fit its type in this version of the application. The state is unchanged; {@link Workers#put} replaces it. */
public final class UnreadableStateException extends IllegalStateException {
    private final String name;

    public UnreadableStateException(String kind, String name, Exception cause) {
        super("%s (%s): %s".formatted(name, kind, cause.getMessage()), cause);
        this.name = name;
    }

    /** The name of the worker. */
    public String name() {
        return name;
    }
}
