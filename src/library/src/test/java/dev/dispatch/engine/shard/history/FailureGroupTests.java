package dev.dispatch.engine.shard.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FailureGroupTests {
    private static FailureGroup failing(int place, String message, String worker) {
        return new FailureGroup(FailureGroup.cause(place, message, worker), 1, worker, message, 1, 2);
    }

    @Test
    void dataInAMessageMakesNoOtherCauseButAStatusOrAPlaceDoes() {
        List<FailureGroup> groups = FailureGroup.join(Stream.of(
                failing(1, "Mail 17 to ada@example.com for 'Ada': HTTP 503", "Ada"),
                failing(1, "Mail 18 to bob@example.com for 'Bob': HTTP 503", "Bob"),
                failing(1, "Mail 19 to cid@example.com for 'Cid': HTTP 404", "Cid"),
                failing(2, "Mail 20 to dan@example.com for 'Dan': HTTP 503", "Dan")));

        assertThat(groups).extracting(FailureGroup::workers).containsExactly(2L, 1L, 1L);
    }

    @Test
    void manyMessagesOfOnePlaceAreOneCauseAlsoAcrossShards() {
        List<FailureGroup> each = Stream.of("a", "b", "c", "d", "e", "f", "g")
                .map(customer -> failing(1, "No account of " + customer, "invoice"))
                .toList();
        List<FailureGroup> first = FailureGroup.join(each.stream().limit(6));

        List<FailureGroup> all = FailureGroup.join(Stream.concat(each.stream().skip(6), first.stream()));

        assertThat(all).extracting(FailureGroup::workers).containsExactly(7L);
        assertThat(each).allMatch(one -> FailureGroup.includes(all.get(0).cause(), one.cause()));
        assertThat(FailureGroup.includes(all.get(0).cause(), FailureGroup.cause(2, "No account of a", "")))
                .isFalse();
    }
}
