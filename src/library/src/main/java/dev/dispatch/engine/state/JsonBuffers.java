package dev.dispatch.engine.state;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.stream.Stream;
import tools.jackson.core.JsonParser;
import tools.jackson.core.util.BufferRecycler;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;

/**
 * Reads and writes JSON with striped buffers. By default, all threads contend for Jackson's single pool of buffers. We
 * cannot replace that pool, because our mappers derive from the application's mapper.
 */
final class JsonBuffers {
    /**
     * Threads may share a recycler, because it hands out each buffer atomically. A {@link ThreadLocal} would allocate
     * buffers for each virtual thread.
     */
    private static final BufferRecycler[] RECYCLERS = Stream.generate(BufferRecycler::new)
            .limit(4L * Runtime.getRuntime().availableProcessors())
            .toArray(BufferRecycler[]::new);

    private JsonBuffers() {}

    static JsonParser parser(ObjectReader reader, byte[] json) {
        return reader.createParser(new Input(json));
    }

    static byte[] write(ObjectWriter writer, Object value) {
        Output json = new Output();
        writer.writeValue(json, value);
        return json.toByteArray();
    }

    private static BufferRecycler ofThisThread() {
        return RECYCLERS[(int) (Thread.currentThread().threadId() % RECYCLERS.length)];
    }

    private static final class Input extends ByteArrayInputStream implements BufferRecycler.Gettable {
        Input(byte[] json) {
            super(json);
        }

        @Override
        public BufferRecycler bufferRecycler() {
            return ofThisThread();
        }
    }

    private static final class Output extends ByteArrayOutputStream implements BufferRecycler.Gettable {
        @Override
        public BufferRecycler bufferRecycler() {
            return ofThisThread();
        }
    }
}
