package dev.dispatch.engine.cluster.member.tls;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Presents one Ed25519 key to the TLS of the JDK, which ignores the key unless its algorithm is called "EdDSA". A key
 * store would return the key of the first security provider, and Bouncy Castle calls the algorithm "Ed25519".
 */
final class EdDsaKeys extends X509ExtendedKeyManager {
    private static final String TYPE = "EdDSA";

    private final PrivateKey key;
    private final X509Certificate certificate;

    EdDsaKeys(PrivateKey key, X509Certificate certificate) throws GeneralSecurityException {
        KeyFactory jdk = KeyFactory.getInstance(TYPE, "SunEC");
        this.key = jdk.generatePrivate(new PKCS8EncodedKeySpec(key.getEncoded()));
        this.certificate = new CertificateWithKey(
                certificate,
                jdk.generatePublic(
                        new X509EncodedKeySpec(certificate.getPublicKey().getEncoded())));
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return key;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return new X509Certificate[] {certificate};
    }

    @Override
    public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
        return alias(types);
    }

    @Override
    public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
        return alias(type);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] types, Principal[] issuers, SSLEngine engine) {
        return alias(types);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
        return alias(type);
    }

    @Override
    public String @Nullable [] getClientAliases(String type, Principal[] issuers) {
        return getServerAliases(type, issuers);
    }

    @Override
    public String @Nullable [] getServerAliases(String type, Principal[] issuers) {
        return type.equals(TYPE) ? new String[] {ClusterCertificate.ALIAS} : null;
    }

    private static @Nullable String alias(String... types) {
        return List.of(types).contains(TYPE) ? ClusterCertificate.ALIAS : null;
    }
}
