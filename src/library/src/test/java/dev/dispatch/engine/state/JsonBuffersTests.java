package dev.dispatch.engine.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.spy;
import static org.mockito.Mockito.verifyNoInteractions;

import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonParser;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.BufferRecycler;
import tools.jackson.core.util.JsonRecyclerPools;
import tools.jackson.core.util.RecyclerPool;
import tools.jackson.databind.json.JsonMapper;

class JsonBuffersTests {
    @Test
    void sharedPoolOfTheMapperIsNotUsed() {
        RecyclerPool<BufferRecycler> pool = spy(JsonRecyclerPools.newConcurrentDequePool());
        JsonMapper mapper =
                new JsonMapper(JsonFactory.builder().recyclerPool(pool).build());

        byte[] json = JsonBuffers.write(mapper.writer(), List.of("Ada"));
        try (JsonParser parser = JsonBuffers.parser(mapper.reader(), json)) {
            assertThat(mapper.readValue(parser, String[].class)).containsExactly("Ada");
        }

        verifyNoInteractions(pool);
    }
}
