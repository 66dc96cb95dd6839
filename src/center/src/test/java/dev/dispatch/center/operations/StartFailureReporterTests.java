package dev.dispatch.center.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.DispatchProperties.StoreType;
import dev.dispatch.settings.ListenAddress;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.settings.StoreLocation;
import dev.dispatch.testing.TestSettings;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.context.ConfigDataApplicationContextInitializer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.mock.env.MockEnvironment;

class StartFailureReporterTests {

    @ComponentScan(basePackageClasses = CenterProperties.class)
    static class Settings {}

    private final ApplicationContextRunner center = new ApplicationContextRunner()
            .withInitializer(new ConfigDataApplicationContextInitializer())
            .withUserConfiguration(Settings.class);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    dispatch.port=http                       | PORT=http: must be a whole number
                    dispatch.port=70000                      | PORT=70000: must be less than or equal to 65535
                    dispatch.hero.win-probability=1.5        | DISPATCH_HERO_WIN_PROBABILITY=1.5: must be less than or equal to 1
                    dispatch.hero.rest-probability=often     | DISPATCH_HERO_REST_PROBABILITY=often: must be a number
                    dispatch.hero.turn-interval=abc          | DISPATCH_HERO_TURN_INTERVAL=abc: must be a duration such as 100ms or 4s
                    dispatch.cluster.discovery=pigeon        | DISPATCH_CLUSTER_DISCOVERY=pigeon: must be one of tcp, multicast, kubernetes, database
                    dispatch.cluster.name=                   | DISPATCH_CLUSTER_NAME=: must not be blank
                    dispatch.cluster.members=                | DISPATCH_CLUSTER_MEMBERS=[]: must not be empty
                    dispatch.cluster.failure-detection=2s    | DISPATCH_CLUSTER_FAILURE_DETECTION=PT2S: must be longer than or equal to 3 seconds
                    dispatch.cluster.failure-detection=2m    | DISPATCH_CLUSTER_FAILURE_DETECTION=PT2M: must be shorter than or equal to 60 seconds
                    dispatch.published-ports=4900-5900       | DISPATCH_PUBLISHED_PORTS=4900-5900: must be at most 100 ports, such as 4900-4920
                    dispatch.public-url=dispatch.example     | DISPATCH_PUBLIC_URL=dispatch.example: must be a URL such as https://dispatch.example, without a path
                    dispatch.public-url=https://a.example/b  | DISPATCH_PUBLIC_URL=https://a.example/b: must be a URL such as https://dispatch.example, without a path
                    dispatch.public-url=https://my_host      | DISPATCH_PUBLIC_URL=https://my_host: must be a URL such as https://dispatch.example, without a path
                    dispatch.public-url=https://[::::]       | DISPATCH_PUBLIC_URL=https://[::::]: must be a URL such as https://dispatch.example, without a path
                    dispatch.public-url=https://10.0.0.256   | DISPATCH_PUBLIC_URL=https://10.0.0.256: must be a URL such as https://dispatch.example, without a path
                    dispatch.public-url=https://192.168.1    | DISPATCH_PUBLIC_URL=https://192.168.1: must be a URL such as https://dispatch.example, without a path
                    dispatch.public-url=https://node.1a      | DISPATCH_PUBLIC_URL=https://node.1a: must be a URL such as https://dispatch.example, without a path
                    dispatch.public-url=https://[1::2::3]    | DISPATCH_PUBLIC_URL=https://[1::2::3]: must be a URL such as https://dispatch.example, without a path
                    dispatch.public-url=https://a.example:99999 | DISPATCH_PUBLIC_URL=https://a.example:99999: must be a URL such as https://dispatch.example, without a path
                    dispatch.store.type=oracle               | DISPATCH_STORE=oracle: must be one of sqlite, none
                    dispatch.store.retention=1s              | DISPATCH_STORE_RETENTION=PT1S: must be longer than or equal to 1 hour
                    dispatch.store.url=jdbc:mysql://x        | DISPATCH_STORE_URL=***: must be a URL such as jdbc:postgresql://host:5432/database
                    dispatch.port=-1                         | PORT=-1: must be greater than or equal to 0
                    dispatch.bind-address=                   | DISPATCH_BIND_ADDRESS=: must not be blank
                    dispatch.cluster.members=a,,b            | DISPATCH_CLUSTER_MEMBERS=: must not be blank
                    dispatch.cluster.port=0                  | DISPATCH_CLUSTER_PORT=0: must be greater than or equal to 1
                    dispatch.cluster.port=65536              | DISPATCH_CLUSTER_PORT=65536: must be less than or equal to 65535
                    dispatch.cluster.backups=-1              | DISPATCH_CLUSTER_BACKUPS=-1: must be greater than or equal to 0
                    dispatch.store.acknowledge=never         | DISPATCH_STORE_ACKNOWLEDGE=never: must be one of memory, prefer-stored, stored
                    dispatch.cluster.backups=7               | DISPATCH_CLUSTER_BACKUPS=7: must be less than or equal to 6
                    dispatch.cluster.minimum-centers=two     | DISPATCH_CLUSTER_MINIMUM_CENTERS=two: must be a whole number
                    dispatch.cluster.minimum-centers=0       | DISPATCH_CLUSTER_MINIMUM_CENTERS=0: must be greater than or equal to 1
                    dispatch.cluster.minimum-centers=1001    | DISPATCH_CLUSTER_MINIMUM_CENTERS=1001: must be less than or equal to 1000
                    dispatch.hero.turn-interval=49ms         | DISPATCH_HERO_TURN_INTERVAL=PT0.049S: must be longer than or equal to 50 millis
                    dispatch.hero.turn-interval=25h          | DISPATCH_HERO_TURN_INTERVAL=PT25H: must be shorter than or equal to 24 hours
                    dispatch.hero.rest-probability=-0.1      | DISPATCH_HERO_REST_PROBABILITY=-0.1: must be greater than or equal to 0
                    dispatch.hero.rest-probability=NaN       | DISPATCH_HERO_REST_PROBABILITY=NaN: must be greater than or equal to 0; DISPATCH_HERO_REST_PROBABILITY=NaN: must be less than or equal to 1
                    dispatch.hero.max-wound=1001             | DISPATCH_HERO_MAX_WOUND=1001: must be less than or equal to 1000
                    dispatch.hero.max-recovery=-1            | DISPATCH_HERO_MAX_RECOVERY=-1: must be greater than or equal to 0
                    dispatch.hero.max-recovery=1001          | DISPATCH_HERO_MAX_RECOVERY=1001: must be less than or equal to 1000
                    dispatch.store.retention=3651d           | DISPATCH_STORE_RETENTION=PT87624H: must be shorter than or equal to 3650 days
                    dispatch.oidc.roles-claim=               | DISPATCH_OIDC_ROLES_CLAIM=: must not be blank
                    dispatch.monitoring.token=open sesame, now | DISPATCH_MONITORING_TOKEN=***: must have 12 to 128 printable ASCII characters, and no spaces
                    dispatch.hero=Batman                     | DISPATCH_HERO: must not be set, as it is a group of settings
                    dispatch.password=sesame                 | DISPATCH_PASSWORD=***: must have 12 to 128 characters, and no control characters
                    dispatch.password=horse battery \uFFFD\uFFFD   | DISPATCH_PASSWORD=***: has characters that cannot be read in this locale; set LC_ALL=C.UTF-8
                    dispatch.city=Bl\uFFFD\uFFFDdhaven            | CITY_NAME=Bl\uFFFD\uFFFDdhaven: has characters that cannot be read in this locale; set LC_ALL=C.UTF-8
                    dispatch.cluster.name=\uFFFD\uFFFD            | DISPATCH_CLUSTER_NAME=\uFFFD\uFFFD: has characters that cannot be read in this locale; set LC_ALL=C.UTF-8
                    """)
    void invalidSettingIsReportedWithValueAndAllowedValues(String setting, String line) {
        center.withPropertyValues(setting)
                .run(context -> assertThat(StartFailureReporter.reason(context.getStartupFailure()))
                        .isEqualTo(line));
    }

    @Test
    void cityHasAtMost64Characters() {
        String city = "a".repeat(65);

        center.withPropertyValues("dispatch.city=" + city)
                .run(context -> assertThat(StartFailureReporter.reason(context.getStartupFailure()))
                        .isEqualTo("CITY_NAME=" + city + ": size must be between 1 and 64"));
    }

    @ParameterizedTest
    @CsvSource({
        "port, 0, 65535",
        "cluster.port, 1, 65535",
        "cluster.backups, 0, 6",
        "cluster.minimum-centers, 1, 1000",
        "cluster.failure-detection, 3s, 60999ms",
        "patrol.beat, 10ms, 1s",
        "hero.turn-interval, 50ms, 24h",
        "hero.rest-probability, 0, 1",
        "hero.win-probability, 0, 1",
        "hero.max-wound, 0, 1000",
        "hero.max-recovery, 0, 1000",
        "store.retention, 1h, 3650d"
    })
    void limitsThemselvesAreAllowed(String setting, String least, String most) {
        for (String value : List.of(least, most)) {
            center.withPropertyValues("dispatch." + setting + "=" + value)
                    .run(context -> assertThat(context).hasNotFailed());
        }
    }

    @Test
    void severalInvalidSettingsShareOneLine() {
        center.withPropertyValues("dispatch.cluster.backups=9", "dispatch.hero.max-wound=-1")
                .run(context -> assertThat(StartFailureReporter.reason(context.getStartupFailure()))
                        .startsWith("DISPATCH_CLUSTER_BACKUPS=9: ")
                        .contains("; DISPATCH_HERO_MAX_WOUND=-1: "));
    }

    @Test
    void emptyValuesCountAsUnset() {
        assertThat(TestSettings.of("dispatch.instance-name=", "dispatch.password="))
                .extracting("instanceName", "password")
                .containsOnlyNulls();
        assertThat(TestSettings.of(CenterProperties.class, "dispatch.port=", "dispatch.published-ports="))
                .extracting("port", "publishedPorts")
                .containsOnlyNulls();
    }

    @ParameterizedTest
    @CsvSource(nullValues = "-", textBlock = """
                    '',                             -
                    https://Dispatch.example/,      https://dispatch.example
                    https://dispatch.example:443,   https://dispatch.example
                    http://dispatch.example:80/,    http://dispatch.example
                    http://[fd00::1]:4900,          http://[fd00::1]:4900
                    """)
    void publicUrlIsAnOrigin(String setting, @Nullable String url) {
        assertThat(TestSettings.of(CenterProperties.class, "dispatch.public-url=" + setting)
                        .publicUrl())
                .isEqualTo(url);
    }

    @Test
    void passwordIsNotPrinted() {
        DispatchProperties settings = TestSettings.of("dispatch.password=open sesame, open sesame");

        assertThat(settings.password()).isEqualTo("open sesame, open sesame");
        assertThat(settings.toString()).doesNotContain("sesame");
    }

    @ParameterizedTest
    @CsvSource(nullValues = "-", textBlock = """
                    DISPATCH_STORE,                         sqlite,                 SQLITE, -
                    DISPATCH_STORE,                         '',                     -,      -
                    dispatch.store,                         sqlite,                 SQLITE, -
                    DISPATCH_STORE_URL,                     jdbc:postgresql://a/b,  NONE,   jdbc:postgresql://a/b
                    SPRING_DATASOURCE_URL,                  jdbc:postgresql://a/b,  NONE,   jdbc:postgresql://a/b
                    spring.datasource.url,                  jdbc:postgresql://a/b,  NONE,   jdbc:postgresql://a/b
                    """)
    void storeIsSetByItsOwnVariablesOrThoseOfSpring(
            String name, String value, @Nullable StoreType type, @Nullable String url) {
        center.withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new SystemEnvironmentPropertySource("test-systemEnvironment", Map.of(name, value))))
                .run(context -> {
                    DispatchProperties.Store store =
                            context.getBean(DispatchProperties.class).store();
                    assertThat(store.type()).isEqualTo(type);
                    assertThat(store.url()).isEqualTo(url);
                });
    }

    @ParameterizedTest
    @CsvSource(nullValues = "-", textBlock = """
                    CITY_NAME,                          Gotham, Gotham, 1
                    CITY_NAME,                          '',     -,      1
                    DISPATCH_CITY,                      Gotham, Gotham, 1
                    dispatch.city,                      Gotham, Gotham, 1
                    DISPATCH_CLUSTER_MINIMUM_CENTERS,   2,      -,      2
                    DISPATCH_CLUSTER_MINIMUMCENTERS,    2,      -,      2
                    DISPATCH_CLUSTER_MINIMUM_CENTERS,   '',     -,      1
                    dispatch.cluster.minimum-centers,   2,      -,      2
                    """)
    void cityAndQuorumAreSetByTheNamesOfCenters(String name, String value, @Nullable String city, int minimum) {
        center.withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new SystemEnvironmentPropertySource("test-systemEnvironment", Map.of(name, value))))
                .run(context -> {
                    DispatchProperties settings = context.getBean(DispatchProperties.class);
                    assertThat(settings.instanceName()).isEqualTo(city);
                    assertThat(settings.cluster().minimumInstances()).isEqualTo(minimum);
                });
    }

    @Test
    void laterChecksNameVariablesToo() {
        DispatchProperties settings = TestSettings.of("dispatch.bind-address=0.0.0.0", "dispatch.store.type=sqlite");

        assertThat(StartFailureReporter.reason(catchThrowable(() -> ListenAddress.requireUsable(settings))))
                .startsWith("DISPATCH_BIND_ADDRESS=0.0.0.0: must be a loopback address");
        assertThat(StartFailureReporter.reason(catchThrowable(() -> StoreLocation.of(settings))))
                .startsWith("DISPATCH_STORE=sqlite: needs a loopback");
    }

    @Test
    void refusedStartIsReportedWithReason() {
        Throwable failure = new BeanCreationException("x", new StartRefusedException("CITY_NAME Gotham is taken"));

        assertThat(StartFailureReporter.reason(failure)).isEqualTo("CITY_NAME Gotham is taken");
    }

    @Test
    void otherFailuresAreLeftToSpringBoot() {
        MockEnvironment environment = new MockEnvironment().withProperty("server.port", "http");
        Throwable failure =
                catchThrowable(() -> Binder.get(environment).bind("server.port", Bindable.of(Integer.class)));

        assertThat(StartFailureReporter.reason(failure)).isNull();
        assertThat(StartFailureReporter.reason(new IllegalStateException("bug")))
                .isNull();
    }
}
