package dev.dispatch.center.superhero.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.center.cluster.Takeover.Reason;
import dev.dispatch.center.cluster.TakeoverSummary;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TakeoverBannerTests {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Capitol | Gotham,Metropolis | 33   | 600 | CRASH     | true  | Capitol was lost. 33 superheroes moved from Capitol to Gotham and Metropolis, none lost. They resumed at most 0.6 s late.
            Capitol | Gotham            | 1    | 600 | LEAVE     | false | Capitol left. 1 superhero moved from Capitol to Gotham. It resumed at most 0.6 s late.
            A,B,C   | D                 | 1000 | 600 | REBALANCE | true  | D took its share. 1,000 superheroes moved from A, B and C to D, none lost. They resumed at most 0.6 s late.
            A       | B                 | 2    | 0   | LEAVE     | false | A left. 2 superheroes moved from A to B. They resumed on time.
            A       | B                 | 2    | 12  | LEAVE     | false | A left. 2 superheroes moved from A to B. They resumed at most 0.1 s late.
            """)
    void bannerNamesCitiesDelayAndKnownLosses(
            String from, String to, long heroes, long gapMillis, Reason reason, boolean complete, String text) {
        TakeoverBanner banner = TakeoverBanner.of(new TakeoverSummary(
                Instant.EPOCH, List.of(from.split(",")), List.of(to.split(",")), heroes, gapMillis, reason, complete));

        assertThat(banner.reason() + " " + banner.text()).isEqualTo(text);
    }
}
