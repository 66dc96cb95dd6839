package dev.dispatch.engine.cluster.member.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeysAndCiphersTests {
    /** The first test vector of RFC 8032: all versions and JVMs must derive the same key. */
    @Test
    void secretIsThePrivateKey() throws Exception {
        byte[] secret = HexFormat.of().parseHex("9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60");

        byte[] key = DerivedKeys.store(secret)
                .getCertificate("member")
                .getPublicKey()
                .getEncoded();

        assertThat(HexFormat.of().formatHex(key))
                .endsWith("d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a");
    }

    @Test
    void memberWithSlowAesAcceptsOnlyChaChaIfItHasThat() {
        String aes = "TLS_AES_128_GCM_SHA256";
        String chaCha = "TLS_CHACHA20_POLY1305_SHA256";

        assertThat(MemberTls.ciphers(List.of(chaCha, aes), true)).containsExactly(aes, chaCha);
        assertThat(MemberTls.ciphers(List.of(chaCha, aes), false)).containsExactly(chaCha);
        assertThat(MemberTls.ciphers(List.of(aes), false)).containsExactly(aes);
    }
}
