package dev.dispatch.center.superhero.page.live;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** A Turbo Stream that is encoded and compressed once for all its viewers. Used by one thread. */
final class Push {
    private final byte[] text;
    private byte @Nullable [] compressed;

    Push(String stream) {
        text = stream.getBytes(StandardCharsets.UTF_8);
    }

    boolean isEmpty() {
        return text.length == 0;
    }

    byte[] text() {
        return text;
    }

    byte[] compressed() {
        if (compressed == null) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (OutputStream gzip = new GZIPOutputStream(bytes)) {
                gzip.write(text);
            } catch (IOException e) {
                throw new UncheckedIOException(e); // not in memory
            }
            compressed = bytes.toByteArray();
        }
        return compressed;
    }
}
