package dev.dispatch.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HandoverTests {

    @ParameterizedTest
    @CsvSource({"1, 2, 0, true", "1, 3, 0, false", "1, 3, 1, true", "4, 8, 1, true", "3, 8, 1, false"})
    void shareOfAStayingInstanceAtMostDoubles(int staying, int dataMembers, int backups, boolean drains) {
        assertThat(Handover.areEnough(staying, dataMembers, backups)).isEqualTo(drains);
    }
}
