package dev.dispatch.testing;

import java.nio.file.Path;

/** A real database server in a process of its own. */
public interface DatabaseServer {
    void start();

    /** Ends all connections at once. The server loses no commit. */
    void stop();

    /** Stops the server if it runs, and deletes its files. */
    void delete();

    /** The folder of its databases. */
    Path data();
}
