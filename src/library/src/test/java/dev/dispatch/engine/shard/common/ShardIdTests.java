package dev.dispatch.engine.shard.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShardIdTests {
    @Test
    void kindsSortLikeTheirBytesInTheStore() {
        List<String> kinds = List.of("a", "ab", "B", "ä", "\uFF21", "😀", "😀a", "😁", "a\uFF21", "a😀");

        for (String one : kinds) {
            for (String other : kinds) {
                assertThat(Integer.signum(new ShardId(one, 1).compareTo(new ShardId(other, 1))))
                        .as("%s and %s", one, other)
                        .isEqualTo(Integer.signum(Arrays.compareUnsigned(one.getBytes(UTF_8), other.getBytes(UTF_8))));
            }
        }
    }
}
