package io.pharos.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import io.pharos.protocol.auth.Credential;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test starts after a valid call, whose signature the verifier keeps. */
class SignatureVerifierTest {
    private static final String DATE = "20260101T000000Z";
    private static final String LATER = "20260101T000001Z";
    private static final Credential OLD = new Credential("team", "old");
    private static final Credential NEW = new Credential("team", "new");

    private final SignatureVerifier verifier = new SignatureVerifier();

    private static byte[] sign(String date, String secret) {
        return Hashing.hmacSha1(secret.getBytes(UTF_8)).hashString(date, UTF_8).asBytes();
    }

    @BeforeEach
    void verifyOnce() {
        assertThat(verifier.signerOf(DATE, sign(DATE, "old"), List.of(OLD))).isSameAs(OLD);
    }

    @Test
    void validSignaturesAreAccepted() {
        assertThat(verifier.signerOf(DATE, sign(DATE, "old"), List.of(NEW, OLD)))
                .isSameAs(OLD);
        assertThat(verifier.signerOf(DATE, sign(DATE, "new"), List.of(OLD, NEW)))
                .isSameAs(NEW);
        assertThat(verifier.signerOf(LATER, sign(LATER, "new"), List.of(NEW))).isSameAs(NEW);
    }

    @Test
    void wrongSignatureIsRefusedEachTime() {
        assertThat(verifier.signerOf(DATE, sign(DATE, "wrong"), List.of(OLD))).isNull();
        assertThat(verifier.signerOf(DATE, sign(DATE, "wrong"), List.of(OLD))).isNull();
    }

    @Test
    void signatureDoesNotCoverAnotherDate() {
        assertThat(verifier.signerOf(LATER, sign(DATE, "old"), List.of(OLD))).isNull();
    }

    @Test
    void signatureEndsWithItsSecret() {
        assertThat(verifier.signerOf(DATE, sign(DATE, "old"), List.of(NEW))).isNull();
        assertThat(verifier.signerOf(DATE, sign(DATE, "old"), List.of())).isNull();
    }

    @Test
    void signatureDoesNotCountForAnotherUser() {
        assertThat(verifier.signerOf(DATE, sign(DATE, "old"), List.of(new Credential("root", "other"))))
                .isNull();
    }
}
