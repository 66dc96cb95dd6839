package dev.dispatch.center.settings;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VariablesTests {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        Set dispatch.cluster.minimum-instances=2. Then stop | Set DISPATCH_CLUSTER_MINIMUM_CENTERS=2. Then stop
        dispatch.instance-name A is taken by an instance    | CITY_NAME A is taken by an instance
        data/dispatch.password is read-only                 | data/dispatch.password is read-only
        """)
    void onlySettingsBecomeVariables(String ofLibrary, String message) {
        assertThat(Variables.replaceSettings(ofLibrary)).isEqualTo(message);
    }
}
