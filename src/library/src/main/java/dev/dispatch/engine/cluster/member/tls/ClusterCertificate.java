package dev.dispatch.engine.cluster.member.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.NamedParameterSpec;
import java.util.HexFormat;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleKey;
import org.springframework.boot.ssl.SslStoreBundle;

/**
 * Turns the secret of a cluster into an Ed25519 key and a self-signed certificate, which are the same at all members.
 */
final class ClusterCertificate {
    static final String ALIAS = "member";

    private static final String ALGORITHM = "Ed25519";
    private static final int SECRET_BYTES = 32;

    // Tags of DER
    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int OID = 0x06;
    private static final int UTF8_STRING = 0x0c;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;
    private static final int SET = 0x31;

    private static final byte[] ED25519 = der(SEQUENCE, der(OID, HexFormat.of().parseHex("2b6570")));
    private static final byte[] COMMON_NAME = der(OID, HexFormat.of().parseHex("550403"));

    private ClusterCertificate() {}

    /** The context of {@link #bundle}, which works with any order of security providers. */
    static SSLContext context(byte[] secret) {
        SslBundle bundle = bundle(secret);
        SSLContext context = bundle.createSslContext();
        KeyStore store = Objects.requireNonNull(bundle.getStores().getKeyStore());
        try {
            if (context.getProvider().getName().equals("SunJSSE")) {
                KeyManager keys = new EdDsaKeys(
                        (PrivateKey) store.getKey(ALIAS, new char[0]), (X509Certificate) store.getCertificate(ALIAS));
                context.init(new KeyManager[] {keys}, bundle.getManagers().getTrustManagers(), null);
            }
            return context;
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    /** A bundle that presents the certificate, and trusts no other. */
    static SslBundle bundle(byte[] secret) {
        if (secret.length != SECRET_BYTES) {
            throw new IllegalArgumentException(
                    "The secret of the cluster has %d bytes instead of %d".formatted(secret.length, SECRET_BYTES));
        }
        try {
            KeyPair keys = keys(secret);
            Certificate certificate = selfSigned(keys);
            // Only in memory, where the slow encryption of PKCS12 would protect nothing
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            store.setKeyEntry(ALIAS, keys.getPrivate(), new char[0], new Certificate[] {certificate});
            return SslBundle.of(SslStoreBundle.of(store, "", store), SslBundleKey.of(""));
        } catch (GeneralSecurityException | IOException e) {
            throw unsupported(e);
        }
    }

    private static IllegalStateException unsupported(Exception cause) {
        return new IllegalStateException(
                "This JVM cannot make an Ed25519 certificate; set dispatch.cluster.ssl-bundle", cause);
    }

    /** The private key is the secret. The JDK computes a public key only while it generates a pair. */
    private static KeyPair keys(byte[] secret) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(ALGORITHM);
        generator.initialize(NamedParameterSpec.ED25519, new SecureRandom() {
            @Override
            public void nextBytes(byte[] bytes) {
                System.arraycopy(secret, 0, bytes, 0, bytes.length);
            }
        });
        return generator.generateKeyPair();
    }

    /** A certificate of version 1 that never expires (RFC 5280, 4.1). */
    private static Certificate selfSigned(KeyPair keys) throws GeneralSecurityException {
        byte[] name =
                der(SEQUENCE, der(SET, der(SEQUENCE, COMMON_NAME, der(UTF8_STRING, "dispatch".getBytes(US_ASCII)))));
        byte[] validity = der(
                SEQUENCE,
                der(UTC_TIME, "700101000000Z".getBytes(US_ASCII)),
                der(GENERALIZED_TIME, "99991231235959Z".getBytes(US_ASCII)));
        byte[] serial = der(INTEGER, new byte[] {1});
        byte[] content = der(
                SEQUENCE,
                serial,
                ED25519,
                name,
                validity,
                name,
                keys.getPublic().getEncoded());
        Signature signature = Signature.getInstance(ALGORITHM);
        signature.initSign(keys.getPrivate());
        signature.update(content);
        byte[] unusedBits = {0};
        byte[] certificate = der(SEQUENCE, content, ED25519, der(BIT_STRING, unusedBits, signature.sign()));
        return CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(certificate));
    }

    /** Encodes a value of at most 255 bytes. */
    private static byte[] der(int tag, byte[]... parts) {
        int length = Stream.of(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream value = new ByteArrayOutputStream();
        value.write(tag);
        if (length > Byte.MAX_VALUE) {
            value.write(0x81); // the length follows in one byte
        }
        value.write(length);
        Stream.of(parts).forEach(value::writeBytes);
        return value.toByteArray();
    }
}
