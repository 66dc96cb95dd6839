package dev.dispatch.engine.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.dispatch.engine.cluster.member.tls.MemberTls;
import dev.dispatch.engine.cluster.member.tls.PasswordKey;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.testing.FakeDirectory;
import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.testing.TestSettings;
import java.security.KeyStore;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class TlsPolicyTests {
    @RegisterExtension
    final LoggedWarnings logged = new LoggedWarnings(TlsPolicy.class);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # settings                                   | store | source of the key
            city=Gotham                                  | true  |
            bind-address=0.0.0.0                         | true  | database
            cluster.discovery=database                   | true  | database
            bind-address=0.0.0.0 password=twelve-letters | true  | database
            bind-address=0.0.0.0 password=twelve-letters | false | dispatch.password
            cluster.tls=true password=twelve-letters     | false | dispatch.password
            cluster.ssl-bundle=members                   | true  | dispatch.cluster.ssl-bundle
            cluster.ssl-bundle=members bind-address=::   | false | dispatch.cluster.ssl-bundle
            """)
    void keyComesFromBundleOrStoreOrPassword(
            String settings, boolean hasStore, @Nullable String source, CapturedOutput output) throws Exception {
        MemberTls tls = tls(settings, hasStore);

        if (source == null) {
            assertThat(tls).isNull();
        } else {
            assertThat(tls).extracting("requirement").asString().contains(source);
        }
        assertThat(output.getAll()).doesNotContain("dispatch.cluster.tls");
    }

    @Test
    void plainTextBeyondLoopbackIsWarnedOf(CapturedOutput output) throws Exception {
        assertThat(tls("cluster.tls=false bind-address=0.0.0.0 password=twelve-letters", true))
                .isNull();

        assertThat(output.getAll()).containsOnlyOnce("dispatch.cluster.tls=false: each host that reaches port 5701");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cluster.tls=true                             | false | dispatch.cluster.tls=true: needs a key
            bind-address=0.0.0.0                         | false | dispatch.bind-address=0.0.0.0: must be a loopback address
            bind-address=0.0.0.0 cluster.tls=false       | true  | dispatch.bind-address=0.0.0.0: must be a loopback address
            cluster.discovery=database cluster.tls=false | true  | dispatch.cluster.tls=false: must be true
            cluster.ssl-bundle=missing                   | true  | dispatch.cluster.ssl-bundle=missing: must be the name of a bundle
            cluster.ssl-bundle=trusting                  | true  | dispatch.cluster.ssl-bundle=trusting: must have a keystore and a truststore
            """)
    void settingsWithoutKeyAreRefused(String settings, boolean hasStore, String reason) {
        assertThatExceptionOfType(StartRefusedException.class)
                .isThrownBy(() -> tls(settings, hasStore))
                .withMessageStartingWith(reason);
    }

    private static @Nullable MemberTls tls(String settings, boolean hasStore) throws Exception {
        DispatchProperties properties = TestSettings.of(
                Stream.of(settings.split(" ")).map("dispatch."::concat).toArray(String[]::new));
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        DefaultSslBundleRegistry bundles =
                new DefaultSslBundleRegistry("members", SslBundle.of(SslStoreBundle.of(store, "", store)));
        bundles.registerBundle("trusting", SslBundle.of(SslStoreBundle.of(store, "", null)));
        return TlsPolicy.choose(
                properties, bundles, hasStore ? new FakeDirectory() : null, new PasswordKey(properties));
    }
}
