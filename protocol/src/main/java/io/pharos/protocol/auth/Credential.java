package io.pharos.protocol.auth;

import java.nio.charset.StandardCharsets;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** An access key and its secret key. Immutable and thread-safe. {@link #toString} never reveals the secret. */
public final class Credential {
    private static final String ALGORITHM = "HmacSHA1";

    /** Cached per thread, because the provider lookup costs more than signing a short text. */
    private static final ThreadLocal<Mac> MACS = ThreadLocal.withInitial(Credential::newMac);

    private final String accessKey;
    private final SecretKeySpec secret;

    /**
     * Creates a credential.
     *
     * @param accessKey not blank
     * @param secretKey not empty
     */
    public Credential(String accessKey, String secretKey) {
        if (accessKey.isBlank() || secretKey.isEmpty()) {
            throw new IllegalArgumentException("a credential needs an accessKey and a secretKey");
        }
        this.accessKey = accessKey;
        this.secret = new SecretKeySpec(secretKey.getBytes(StandardCharsets.UTF_8), ALGORITHM);
    }

    /** The access key, which is not secret. */
    public String accessKey() {
        return accessKey;
    }

    /**
     * Returns an HMAC-SHA1 initialized with the secret. It is valid until this thread's next call on any credential.
     */
    Mac mac() {
        Mac mac = MACS.get();
        try {
            mac.init(secret);
        } catch (InvalidKeyException refused) {
            throw new IllegalStateException(ALGORITHM + " accepts every key", refused);
        }
        return mac;
    }

    private static Mac newMac() {
        try {
            return Mac.getInstance(ALGORITHM);
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every JDK has " + ALGORITHM, missing);
        }
    }

    /** Derives a 32-byte key for a purpose other than signing. The key reveals nothing about the secret. */
    public byte[] deriveKey(String purpose) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(secret);
            return mac.doFinal(purpose.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException | InvalidKeyException missing) {
            throw new IllegalStateException("every JDK has HmacSHA256", missing);
        }
    }

    @Override
    public String toString() {
        return "credential[" + accessKey + "]";
    }

    /** Whether another credential has the same access key and secret key, as after a reload of its file. */
    public boolean matches(Credential other) {
        return accessKey.equals(other.accessKey) && secret.equals(other.secret);
    }
}
