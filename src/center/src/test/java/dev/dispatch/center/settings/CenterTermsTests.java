package dev.dispatch.center.settings;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CenterTermsTests {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        An instance waits for other instances              | A center waits for other centers
        Set dispatch.cluster.minimum-instances=%d. Then stop | Set DISPATCH_CLUSTER_MINIMUM_CENTERS=%d. Then stop
        dispatch.instance-name %s is taken by an instance           | CITY_NAME %s is taken by a center
        data/instance/dispatch.db is read-only | data/instance/dispatch.db is read-only
        """)
    void engineSpeaksOfCentersAndVariables(String template, String message) {
        assertThat(CenterTerms.of(template)).isEqualTo(message);
    }
}
