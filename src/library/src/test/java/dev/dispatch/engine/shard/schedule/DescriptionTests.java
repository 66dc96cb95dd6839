package dev.dispatch.engine.shard.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DescriptionTests {
    @Test
    void singleTurnsAreDescribed() {
        assertThat(new Once().describe()).isEqualTo("Once");
        assertThat(new Never().describe()).isEqualTo("Only on request");
        assertThat(At.of(Instant.parse("2027-01-05T09:00:00Z")).describe()).isEqualTo("Once, at 2027-01-05 09:00 UTC");
        assertThat(At.of(Instant.parse("2027-01-05T09:00:07.250Z")).describe())
                .isEqualTo("Once, at 2027-01-05 09:00:07 UTC");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PT5M        | Every 5 minutes
            PT1H        | Every hour
            PT90M       | Every 1 hour 30 minutes
            P10DT1.25S  | Every 10 days 1 second 250 milliseconds
            P999999999D | Once
            """)
    void intervalIsDescribed(Duration interval, String words) {
        assertThat(Every.of(interval).describe()).isEqualTo(words);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            * * * * * *          | Every second
            */15 * * * * *       | Every 15 seconds
            0 0/5 * * * ?        | Every 5 minutes
            0 30 * * * *         | Every hour
            0 0 */8 * * *        | Every 8 hours
            0 30 2 * * *         | Daily at 02:30
            5 0 09 ? * MON-FRI   | On weekdays at 09:00:05
            0 0 9 * * 0,wed      | On Wednesday, Sunday at 09:00
            0 0 9 28 * *         | On day 28 of each month at 09:00
            @Weekly              | On Sunday at 00:00
            """)
    void commonCronIsDescribed(String expression, String words) {
        assertThat(Cron.of(expression, ZoneId.of("Europe/Berlin")).describe())
                .isEqualTo("%s (%s in Europe/Berlin)", words, expression);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0 */7 * * * *",
                "0 0 */5 * * *",
                "0 10/5 * * * *",
                "* */5 * * * *",
                "0 */5 9 * * *",
                "0 0 * * * MON",
                "0 0 9,17 * * *",
                "0 0 9 31 * *",
                "0 0 9 13 * FRI",
                "0 0 9 1 JAN *",
                "0 0 9 L * *",
                "0 0 9 * * 5L",
                "0 0 9 * * MON#1"
            })
    void otherCronGetsNoWords(String expression) {
        assertThat(Cron.of(expression, ZoneOffset.UTC).describe()).isEqualTo(expression + " in UTC");
    }
}
