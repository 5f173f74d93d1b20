package io.pharos.remoting.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class EncryptedKeysTest {
    record Sample(String options, String certificate, String key) {
        String password() {
            return options.startsWith("non-ASCII") ? "密码ä" : "secret";
        }

        @Override
        public String toString() {
            return options;
        }
    }

    static List<Sample> samples() throws IOException {
        List<Sample> samples = new ArrayList<>();
        for (String file : List.of("/keys/openssl-ec.txt", "/keys/openssl-rsa.txt")) {
            try (InputStream in = EncryptedKeysTest.class.getResourceAsStream(file)) {
                List<String> parts = List.of(new String(in.readAllBytes(), UTF_8).split("\n# ", -1));
                parts.stream()
                        .skip(1)
                        .forEach(
                                key -> samples.add(new Sample(key.substring(0, key.indexOf('\n')), parts.get(0), key)));
            }
        }
        return samples;
    }

    @ParameterizedTest
    @MethodSource("samples")
    void keyThatOpenSslHasEncryptedNeedsOnlyItsPassword(Sample sample) throws Exception {
        byte[] key = sample.key().replace("\n", "\r\n").getBytes(UTF_8);

        PemFiles.requirePair(
                PemFiles.certificates(sample.certificate().getBytes(UTF_8))[0],
                PemFiles.privateKey(key, sample.password()));
        assertThatThrownBy(() -> PemFiles.privateKey(key, "wrong"))
                .isInstanceOf(GeneralSecurityException.class)
                .hasMessageContaining("check its password");
        assertThatThrownBy(() -> PemFiles.privateKey(key, null)).hasMessageContaining("there is no password");
    }

    @Test
    void applicationWithoutBouncyCastleReadsAesAndGetsARemedyForOtherCiphers() throws Exception {
        URL classes = PemFiles.class.getProtectionDomain().getCodeSource().getLocation();
        try (URLClassLoader alone = new URLClassLoader(new URL[] {classes}, ClassLoader.getPlatformClassLoader())) {
            Method read = alone.loadClass(PemFiles.class.getName()).getMethod("privateKey", byte[].class, String.class);

            assertThat(read.invoke(null, key("pkcs8 -topk8 -v2 aes256"), "secret"))
                    .isNotNull();
            for (String options : List.of("pkcs8 -topk8 -scrypt", "ec -aes256")) {
                assertThatThrownBy(() -> read.invoke(null, key(options), "secret"))
                        .cause()
                        .isInstanceOf(GeneralSecurityException.class)
                        .hasMessageContaining("bcpkix-jdk18on");
            }
        }
    }

    private static byte[] key(String options) throws IOException {
        return samples().stream()
                .filter(sample -> sample.options().equals(options))
                .findFirst()
                .orElseThrow()
                .key()
                .getBytes(UTF_8);
    }
}
