import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Downloads a file for mvnw on a machine without curl and wget: {@code java Download.java URL FILE}. */
class Download {
    public static void main(String[] arguments) {
        try {
            download(URI.create(arguments[0]), Path.of(arguments[1]));
        } catch (IOException | IllegalArgumentException e) {
            System.err.println(e);
            System.exit(1);
        }
    }

    private static void download(URI url, Path file) throws IOException {
        URLConnection connection = url.toURL().openConnection();
        connection.setConnectTimeout(10_000);
        connection.setReadTimeout(30_000);
        try (InputStream body = connection.getInputStream()) {
            long length = Files.copy(body, file, StandardCopyOption.REPLACE_EXISTING);
            if (length < connection.getContentLengthLong()) {
                throw new IOException("the connection closed after " + length + " bytes");
            }
        }
    }
}
