package dev.dispatch.engine.turn;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import org.junit.jupiter.api.Test;

class StableIdTests {

    /** Applications have recorded the ids of earlier versions as idempotency keys. */
    @Test
    void idIsTheNameBasedUuidOfItsText() {
        for (int turn = 0; turn < 200; turn++) {
            String text = "devices/Drucker im Büro 🖨/1798654321000/" + turn;

            assertThat(StableId.of(text)).isEqualTo(UUID.nameUUIDFromBytes(text.getBytes(UTF_8)));
        }
    }
}
