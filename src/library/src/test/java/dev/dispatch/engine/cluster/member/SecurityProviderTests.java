package dev.dispatch.engine.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.cluster.member.tls.DerivedKeys;
import dev.dispatch.engine.cluster.member.tls.MemberTls;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.testing.Slow;
import java.nio.charset.StandardCharsets;
import java.security.KeyStore;
import java.security.Security;
import java.util.Arrays;
import java.util.Map;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.jsse.provider.BouncyCastleJsseProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslStoreBundle;

/** TLS between members whose applications change the security providers of the JVM. */
@Slow
class SecurityProviderTests {
    private static final byte[] SECRET = new byte[32];

    @RegisterExtension
    final LoopbackMembers members = new LoopbackMembers();

    @AfterEach
    void removeProviders() {
        Security.removeProvider(BouncyCastleProvider.PROVIDER_NAME);
        Security.removeProvider(BouncyCastleJsseProvider.PROVIDER_NAME);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void membersJoinWithBouncyCastleFirst(boolean alsoForTls) {
        // The JDK caches parsed certificates, so no other test may use this secret
        byte[] secret = Arrays.copyOf(("Bouncy Castle " + alsoForTls).getBytes(StandardCharsets.UTF_8), 32);
        Security.insertProviderAt(new BouncyCastleProvider(), 1);
        if (alsoForTls) {
            Security.insertProviderAt(new BouncyCastleJsseProvider(), 2);
        }

        HazelcastInstance oldest = start(MemberTls.ofSecret(secret, "secret"));
        start(MemberTls.ofSecret(secret, "secret"));
        if (!alsoForTls) {
            removeProviders();
        }
        start(MemberTls.ofSecret(secret, "secret"));

        assertThat(oldest.getCluster().getMembers()).hasSize(3);
    }

    @Test
    void refusalNamesTheFailureOfTheHandshake() throws Exception {
        start(MemberTls.ofSecret(SECRET, "secret"));
        KeyStore empty = KeyStore.getInstance("JKS");
        empty.load(null, null);
        SslBundle sameKey = SslBundle.of(SslStoreBundle.of(DerivedKeys.store(SECRET), "", empty));

        assertThatExceptionOfType(StartRefusedException.class)
                .isThrownBy(
                        () -> start(MemberTls.ofBundle(new DefaultSslBundleRegistry("members", sameKey), "members")))
                .withMessageContaining("trustAnchors")
                .withMessageNotContaining("key differs");
    }

    private HazelcastInstance start(MemberTls tls) {
        return members.start(members.config(Map.of()), tls, null);
    }
}
