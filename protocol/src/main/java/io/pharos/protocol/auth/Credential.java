package io.pharos.protocol.auth;

import java.nio.charset.StandardCharsets;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A name and the secret that goes with it. Immutable and thread-safe; shows its name and never its secret. */
public final class Credential {
    private static final String ALGORITHM = "HmacSHA1";

    /** Finding the provider costs more than signing a short text. */
    private static final ThreadLocal<Mac> MACS = ThreadLocal.withInitial(Credential::newMac);

    private final String accessKey;
    private final SecretKeySpec secret;

    /**
     * Creates one.
     *
     * @param accessKey its name; not blank
     * @param secretKey its secret; not empty
     */
    public Credential(String accessKey, String secretKey) {
        if (accessKey.isBlank() || secretKey.isEmpty()) {
            throw new IllegalArgumentException("a credential needs an accessKey and a secretKey");
        }
        this.accessKey = accessKey;
        this.secret = new SecretKeySpec(secretKey.getBytes(StandardCharsets.UTF_8), ALGORITHM);
    }

    /** Its name, which everybody may see. */
    public String accessKey() {
        return accessKey;
    }

    /** The HMAC-SHA1 that is fed with what is to be signed. It is valid until the thread's next call, on any credential. */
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

    /** A key of 32 bytes for a purpose other than signing. It reveals nothing about the secret. */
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

    /** Whether another credential has the same name and secret, as after a reload of its file. */
    public boolean matches(Credential other) {
        return accessKey.equals(other.accessKey) && secret.equals(other.secret);
    }
}
