package dev.dispatch.center.process;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/** Serves a folder, such as a local Maven repository, by HTTP on loopback. */
final class FileServer implements AutoCloseable {
    enum Fault {
        THROTTLE,
        TRUNCATE
    }

    private final Queue<Fault> faults = new ConcurrentLinkedQueue<>();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Path folder;

    FileServer(Path folder) throws IOException {
        this.folder = folder;
        server.createContext("/", this::answer);
        server.start();
    }

    /** The address of the folder, which ends with a slash. */
    String url() {
        return "http://127.0.0.1:%d/".formatted(server.getAddress().getPort());
    }

    /** Fails the next requests, with one fault each. */
    void failNext(Fault... next) {
        faults.addAll(List.of(next));
    }

    private void answer(HttpExchange exchange) throws IOException {
        Path file = find(exchange.getRequestURI().getPath().substring(1));
        Fault fault = faults.poll();
        exchange.getResponseHeaders().set("Connection", "close");
        try (exchange) {
            if (fault == Fault.THROTTLE) {
                exchange.sendResponseHeaders(429, -1);
            } else if (!file.startsWith(folder) || !Files.isRegularFile(file)) {
                exchange.sendResponseHeaders(404, -1);
            } else {
                exchange.sendResponseHeaders(200, Files.size(file));
                if (fault == Fault.TRUNCATE) {
                    throw new IOException("Makes the server close the connection");
                }
                Files.copy(file, exchange.getResponseBody());
            }
        }
    }

    private Path find(String path) throws IOException {
        Path file = folder.resolve(path).normalize();
        if (!file.endsWith("maven-metadata.xml")) {
            return file;
        }
        // Version ranges need this file. A local repository adds the origin to its name
        try (Stream<Path> siblings = Files.list(file.getParent())) {
            return siblings.filter(each -> each.toString().matches(".*/maven-metadata-.*\\.xml"))
                    .findAny()
                    .orElse(file);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
