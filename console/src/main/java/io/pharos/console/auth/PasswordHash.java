package io.pharos.console.auth;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** A salted PBKDF2-HMAC-SHA256 hash. Salt and hash are hexadecimal. */
record PasswordHash(int iterations, String salt, String hash) {
    private static final int ITERATIONS = 600_000;
    private static final Pattern FORMAT =
            Pattern.compile("pbkdf2-sha256\\$([1-9]\\d{0,6})\\$([0-9a-f]{32})\\$([0-9a-f]{64})");

    /** Matches no password, and takes as long to check as a real hash. */
    static final PasswordHash NONE = new PasswordHash(ITERATIONS, "00".repeat(16), "");

    static PasswordHash of(String password) {
        byte[] random = new byte[16];
        new SecureRandom().nextBytes(random);
        String salt = HexFormat.of().formatHex(random);
        return new PasswordHash(ITERATIONS, salt, HexFormat.of().formatHex(derive(password, salt, ITERATIONS)));
    }

    static PasswordHash parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("the third field is not a password hash");
        }
        return new PasswordHash(Integer.parseInt(parts.group(1)), parts.group(2), parts.group(3));
    }

    boolean matches(String password) {
        return MessageDigest.isEqual(
                derive(password, salt, iterations), HexFormat.of().parseHex(hash));
    }

    String format() {
        return "pbkdf2-sha256$" + iterations + "$" + salt + "$" + hash;
    }

    private static byte[] derive(String password, String salt, int iterations) {
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(new PBEKeySpec(
                            password.toCharArray(), HexFormat.of().parseHex(salt), iterations, 256))
                    .getEncoded();
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("this JDK lacks PBKDF2", missing);
        }
    }
}
