package dev.dispatch.center.process;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Keeps tests with a browser apart from tests in other JVMs that start containers: Chromium aborts its requests
 * whenever a network of the machine changes.
 */
record NetworkLock(boolean shared) implements BeforeAllCallback {
    private static final ExtensionContext.Namespace STORE = ExtensionContext.Namespace.create(NetworkLock.class);

    static NetworkLock ofBrowsers() {
        return new NetworkLock(true);
    }

    static NetworkLock ofContainers() {
        return new NetworkLock(false);
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        FileChannel file = FileChannel.open(Path.of("target", "network.lock"), CREATE, READ, WRITE);
        file.lock(0, Long.MAX_VALUE, shared);
        // which closes it after the last test of the class
        context.getStore(STORE).put("lock", file);
    }
}
