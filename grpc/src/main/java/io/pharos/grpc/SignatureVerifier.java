package io.pharos.grpc;

import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.Signatures;
import java.security.MessageDigest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the signatures of one connection. The SDKs sign only the date, in whole seconds, so the last valid signature
 * is kept and usually spares the HMAC. Thread-safe.
 */
final class SignatureVerifier {
    private volatile @Nullable Verified last;

    private static final class Verified {
        final Credential credential;
        final String date;
        final byte[] signature;

        Verified(Credential credential, String date, byte[] signature) {
            this.credential = credential;
            this.date = date;
            this.signature = signature;
        }
    }

    /**
     * Returns the credential that has signed the date; null if there is none.
     *
     * @param current the secrets of the caller's access key at this moment
     */
    @Nullable
    Credential signerOf(String date, byte[] signature, List<Credential> current) {
        Verified known = last;
        // By identity, so that a secret that was replaced or removed no longer counts.
        if (known != null
                && current.contains(known.credential)
                && known.date.equals(date)
                && MessageDigest.isEqual(signature, known.signature)) {
            return known.credential;
        }
        for (Credential credential : current) {
            if (Signatures.isSignatureOf(date, signature, credential)) {
                last = new Verified(credential, date, signature);
                return credential;
            }
        }
        return null;
    }
}
