package dev.dispatch.testing;

import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.util.FileSystemUtils;

/**
 * A real nginx as a process on loopback, in a temporary folder, with a certificate of its own for {@code localhost}.
 */
public final class Nginx implements AutoCloseable {
    private final Path folder = Files.createTempDirectory("nginx");
    private final int firstPort = FreePorts.first();
    private final Process process;

    /** Starts with these contents of its {@code http} block; {@code PORT} stands for a free port in each. */
    public Nginx(List<String> configurations) throws IOException, InterruptedException {
        Process openssl = start(("openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=localhost"
                        + " -addext subjectAltName=DNS:localhost -keyout dispatch.key -out dispatch.pem")
                .split(" "));
        if (openssl.waitFor() != 0) {
            throw new IllegalStateException(Files.readString(folder.resolve("output")));
        }
        StringBuilder config = new StringBuilder("daemon off;\nmaster_process off;\npid nginx.pid;\nevents {}\n")
                .append("http {\naccess_log off;\n");
        for (String purpose : List.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")) {
            config.append(purpose).append("_temp_path ").append(purpose).append(";\n");
        }
        for (int place = 0; place < configurations.size(); place++) {
            config.append(configurations
                    .get(place)
                    .replace("PORT", "127.0.0.1:" + port(place))
                    .replace("/etc/ssl", folder.toString()));
        }
        Files.writeString(folder.resolve("nginx.conf"), config.append("}\n"));
        process =
                start(installed().orElseThrow().toString(), "-p", folder + "/", "-e", "error.log", "-c", "nginx.conf");
        await().until(() -> !process.isAlive() || listens(port(configurations.size() - 1)));
        if (!process.isAlive()) {
            throw new IllegalStateException(Files.readString(folder.resolve("output")));
        }
    }

    public static boolean isInstalled() {
        return installed().isPresent();
    }

    /** Debian keeps it off the {@code PATH} of users. */
    private static Optional<File> installed() {
        return Stream.concat(
                        Stream.of(System.getenv("PATH").split(File.pathSeparator)),
                        Stream.of("/usr/sbin", "/usr/local/sbin"))
                .map(directory -> new File(directory, "nginx"))
                .filter(File::canExecute)
                .findFirst();
    }

    /** The port of the configuration at this place. */
    public int port(int place) {
        return firstPort + place;
    }

    /** Trusts the certificate of this server. */
    public SSLContext certificates() {
        PemSslStoreDetails trusted = PemSslStoreDetails.forCertificate("file:" + folder.resolve("dispatch.pem"));
        return SslBundle.of(new PemSslStoreBundle(null, trusted)).createSslContext();
    }

    @Override
    public void close() throws IOException {
        Signals.kill(process);
        FileSystemUtils.deleteRecursively(folder);
    }

    private Process start(String... command) throws IOException {
        return new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("output").toFile())
                .start();
    }

    private static boolean listens(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }
}
