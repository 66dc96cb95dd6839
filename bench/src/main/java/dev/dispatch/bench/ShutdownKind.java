package dev.dispatch.bench;

import dev.dispatch.bench.cluster.Node;

/** The ways to end a center. */
enum ShutdownKind {
    KILL("kill -9"),
    STOP("graceful stop");

    private final String title;

    ShutdownKind(String title) {
        this.title = title;
    }

    void shutDown(Node node) {
        if (this == KILL) {
            node.kill();
        } else {
            node.terminate();
        }
    }

    @Override
    public String toString() {
        return title;
    }
}
