package dev.dispatch.engine.store.membership;

import dev.dispatch.engine.store.tables.InstanceTable.Identity;
import dev.dispatch.grid.member.HostName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.UUID;

/** Identifies this process, and looks up other processes of its machine or container. */
final class LocalProcesses {

    private LocalProcesses() {}

    /** A new identity for an instance in this process. */
    static Identity identify(String cluster, Set<String> kinds) {
        return new Identity(
                UUID.randomUUID(),
                cluster,
                kinds,
                HostName.local(),
                pidNamespace(),
                ProcessHandle.current().pid());
    }

    /** Whether two instances see the same processes. */
    static boolean shareHost(Identity a, Identity b) {
        return a.host().equals(b.host()) && a.pidNamespace().equals(b.pidNamespace());
    }

    static boolean isRunning(long pid) {
        return ProcessHandle.of(pid).isPresent();
    }

    private static String pidNamespace() {
        try {
            // The first namespace has the same number on all machines
            return Files.readAllLines(Path.of("/proc/sys/kernel/random/boot_id"))
                            .get(0) + " " + Files.readSymbolicLink(Path.of("/proc/self/ns/pid"));
        } catch (IOException | UnsupportedOperationException e) {
            return ""; // not Linux
        }
    }
}
