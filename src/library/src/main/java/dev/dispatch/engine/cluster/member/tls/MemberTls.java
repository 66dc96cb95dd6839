package dev.dispatch.engine.cluster.member.tls;

import com.sun.management.HotSpotDiagnosticMXBean;
import dev.dispatch.settings.InvalidSettingsException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslStoreBundle;

/**
 * The key and the parameters of mutual TLS between members. Host names are not checked: each trusted key is a member.
 * Thread-safe.
 */
public final class MemberTls {
    private static final String AES = "TLS_AES_128_GCM_SHA256";
    private static final String CHACHA = "TLS_CHACHA20_POLY1305_SHA256";
    private static final boolean HAS_FAST_AES = hasFastAes();

    private final String requirement;
    private volatile SSLContext context;

    private MemberTls(SSLContext context, String requirement) {
        this.context = context;
        this.requirement = requirement;
    }

    /**
     * Trusts the members with the same 32 secret bytes.
     *
     * @param source where the secret comes from, for messages
     */
    public static MemberTls ofSecret(byte[] secret, String source) {
        return new MemberTls(ClusterCertificate.context(secret), "have the same " + source);
    }

    /** Uses an SSL bundle of the application. New connections follow when it is reloaded. */
    public static MemberTls ofBundle(SslBundles bundles, String name) {
        String setting = "dispatch.cluster.ssl-bundle";
        try {
            SslStoreBundle stores = bundles.getBundle(name).getStores();
            // Without a truststore, each certificate of a public authority would be a member
            if (stores.getKeyStore() == null || stores.getTrustStore() == null) {
                throw new InvalidSettingsException(setting, name, "must have a keystore and a truststore");
            }
        } catch (NoSuchSslBundleException e) {
            throw new InvalidSettingsException(setting, name, "must be the name of a bundle under spring.ssl.bundle");
        }
        MemberTls tls = new MemberTls(bundles.getBundle(name).createSslContext(), "trust each other by " + setting);
        bundles.addBundleUpdateHandler(name, bundle -> tls.context = bundle.createSslContext());
        return tls;
    }

    /** What all members must do to accept each other, such as "have the same dispatch.password". */
    public String requirement() {
        return requirement;
    }

    SSLEngine engine(boolean isClient) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(isClient);
        engine.setSSLParameters(parameters());
        return engine;
    }

    /** The client's side of TLS on a connected socket. */
    public SSLSocket secure(Socket socket) throws IOException {
        SSLSocket secure = (SSLSocket) context.getSocketFactory().createSocket(socket, null, socket.getPort(), true);
        secure.setSSLParameters(parameters());
        return secure;
    }

    private SSLParameters parameters() {
        SSLParameters parameters = context.getDefaultSSLParameters();
        parameters.setCipherSuites(ciphers(List.of(parameters.getCipherSuites()), HAS_FAST_AES));
        parameters.setProtocols(new String[] {"TLSv1.3"});
        parameters.setNeedClientAuth(true);
        return parameters;
    }

    /**
     * Java is much faster with AES than with ChaCha20, but only in code of its optimizing compiler. Without that
     * compiler, AES is so slow that a migration delays heartbeats until members are lost. So such a member does not
     * accept AES, if it has a choice.
     */
    static String[] ciphers(List<String> available, boolean hasFastAes) {
        Stream<String> wanted = hasFastAes || !available.contains(CHACHA) ? Stream.of(AES, CHACHA) : Stream.of(CHACHA);
        return wanted.filter(available::contains).toArray(String[]::new);
    }

    private static boolean hasFastAes() {
        try {
            HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            return jvm != null
                    && jvm.getVMOption("TieredStopAtLevel").getValue().equals("4")
                    && jvm.getVMOption("UseAES").getValue().equals("true");
        } catch (IllegalArgumentException | NoClassDefFoundError anotherJvm) {
            return false;
        }
    }
}
