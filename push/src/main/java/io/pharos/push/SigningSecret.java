package io.pharos.push;

import java.security.GeneralSecurityException;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A symmetric secret of the Standard Webhooks specification. Its text appears in no message and in no {@code toString}. */
public record SigningSecret(SecretKeySpec key) {
    /** Marks a secret in the specification's form. */
    public static final String PREFIX = "whsec_";

    private static final String ALGORITHM = "HmacSHA256";
    private static final int MIN_BYTES = 24;

    /**
     * Reads Base64, with or without the prefix.
     *
     * @throws IllegalArgumentException with the remedy
     */
    public static SigningSecret parse(String text) {
        byte[] bytes;
        try {
            bytes = Base64.getDecoder().decode(text.startsWith(PREFIX) ? text.substring(PREFIX.length()) : text);
        } catch (IllegalArgumentException notBase64) {
            bytes = new byte[0];
        }
        if (bytes.length < MIN_BYTES) {
            throw new IllegalArgumentException("a secret must be at least " + MIN_BYTES
                    + " bytes in Base64; create one with 'openssl rand -base64 32'");
        }
        return new SigningSecret(new SecretKeySpec(bytes, ALGORITHM));
    }

    Mac newMac() {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            return mac;
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every JDK has " + ALGORITHM, missing);
        }
    }

    @Override
    public String toString() {
        return PREFIX + "***";
    }
}
