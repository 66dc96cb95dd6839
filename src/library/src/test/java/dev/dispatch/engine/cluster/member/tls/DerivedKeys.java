package dev.dispatch.engine.cluster.member.tls;

import java.security.KeyStore;
import java.util.Objects;

/** Gives tests the keys for their SSL bundles. */
public final class DerivedKeys {
    private DerivedKeys() {}

    /** The key and the certificate that members derive from these 32 bytes. */
    public static KeyStore store(byte[] secret) {
        return Objects.requireNonNull(
                ClusterCertificate.bundle(secret).getStores().getKeyStore());
    }
}
