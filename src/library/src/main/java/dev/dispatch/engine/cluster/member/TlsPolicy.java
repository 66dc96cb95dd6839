package dev.dispatch.engine.cluster.member;

import dev.dispatch.engine.cluster.member.network.InstanceDirectory;
import dev.dispatch.engine.cluster.member.tls.MemberTls;
import dev.dispatch.engine.cluster.member.tls.PasswordKey;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.InvalidSettingsException;
import dev.dispatch.settings.ListenAddress;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;

/** Decides whether members use TLS, and with which key. */
final class TlsPolicy {
    private static final Logger log = LoggerFactory.getLogger(TlsPolicy.class);

    private TlsPolicy() {}

    /** Null without TLS. */
    static @Nullable MemberTls choose(
            DispatchProperties properties,
            @Nullable SslBundles bundles,
            @Nullable InstanceDirectory directory,
            PasswordKey password) {
        boolean beyondLoopback = !ListenAddress.bindAddress(properties).isLoopbackAddress();
        String bundle = properties.cluster().sslBundle();
        if (!Objects.requireNonNullElse(properties.cluster().tls(), beyondLoopback || bundle != null)) {
            if (beyondLoopback) {
                allowPlainText(properties);
            }
            return null;
        }
        if (bundle != null) {
            return MemberTls.ofBundle(Objects.requireNonNullElseGet(bundles, DefaultSslBundleRegistry::new), bundle);
        }
        // By the settings alone: an outage of the database must not change which secret counts
        if (directory != null) {
            return MemberTls.ofSecret(
                    directory.secret(),
                    "database, and the same secret in its table dispatch_cluster (if this database is a copy, as for staging, just empty its table dispatch_instances)");
        }
        if (properties.password() == null) {
            ListenAddress.requireUsable(properties);
            throw new InvalidSettingsException(
                    "dispatch.cluster.tls", true, "needs a key; set dispatch.password or dispatch.cluster.ssl-bundle");
        }
        return MemberTls.ofSecret(HexFormat.of().parseHex(password.derive("tls")), "dispatch.password");
    }

    private static void allowPlainText(DispatchProperties properties) {
        if (properties.cluster().discovery() == DispatchProperties.Discovery.DATABASE
                && properties.password() == null) {
            throw new InvalidSettingsException(
                    "dispatch.cluster.tls",
                    false,
                    "must be true with the discovery database, unless dispatch.password is set");
        }
        ListenAddress.requireUsable(properties);
        log.warn(
                "dispatch.cluster.tls=false: each host that reaches port {} can join the cluster, and read and change all its data; stop all instances, and set it to true",
                properties.cluster().port());
    }
}
