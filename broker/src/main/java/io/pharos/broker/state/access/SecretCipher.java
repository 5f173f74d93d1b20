package io.pharos.broker.state.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.broker.config.AccessKeys;
import io.pharos.protocol.auth.Credential;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Set;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** Encrypts users' secrets with AES-GCM. A ciphertext is bound to its user's name. Immutable. */
final class SecretCipher {
    private static final int MIN_KEY_CHARS = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final int CHECK_BYTES = 6;

    private final String name;
    private final SecretKeySpec key;

    /** They only decrypt. */
    private final Set<SecretKeySpec> others;

    private final SecureRandom random = new SecureRandom();

    SecretCipher(Credential source) {
        this(source.accessKey(), new SecretKeySpec(source.deriveKey("pharos user secrets"), "AES"), Set.of());
    }

    private SecretCipher(String name, SecretKeySpec key, Set<SecretKeySpec> others) {
        this.name = name;
        this.key = key;
        this.others = others;
    }

    /** A cipher that also decrypts with the keys of a second one, during a rotation. */
    SecretCipher alsoReading(@Nullable SecretCipher second) {
        if (second == null) {
            return this;
        }
        Set<SecretKeySpec> all = new HashSet<>(others);
        all.add(second.key);
        all.addAll(second.others);
        all.remove(key);
        return new SecretCipher(name, key, all);
    }

    /** Whether it decrypts what another one encrypts. */
    boolean reads(SecretCipher writer) {
        return key.equals(writer.key) || others.contains(writer.key);
    }

    boolean encryptsLike(SecretCipher second) {
        return key.equals(second.key);
    }

    boolean hasKeysOf(SecretCipher second) {
        return key.equals(second.key) && others.equals(second.others);
    }

    /** Whether only another key decrypts a text. */
    boolean needsOtherKey(String user, String text) {
        return !others.isEmpty() && decryptWith(key, user, text) == null && decrypt(user, text) != null;
    }

    /** Reads a key file. The exception names the file and the remedy. */
    static SecretCipher ofFile(String key, Path file) throws IOException {
        String text;
        try {
            if (file.getFileSystem().supportedFileAttributeViews().contains("posix")
                    && Files.getPosixFilePermissions(file).stream()
                            .anyMatch(permission -> permission.name().startsWith("OTHERS"))) {
                throw new AccessDeniedException(file.toString(), null, "other users can access it, run chmod 600");
            }
            text = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
        } catch (IOException failure) {
            throw new IOException(
                    key + " cannot be used: " + failure + "; give the file that the other replicas have", failure);
        }
        if (text.length() < MIN_KEY_CHARS) {
            throw new IOException(key + " " + file + " has fewer than " + MIN_KEY_CHARS
                    + " characters; create one with: openssl rand -base64 32");
        }
        return new SecretCipher(new Credential(AccessKeys.KEY_FILE.name(), text));
    }

    /** Names the key's source. */
    String name() {
        return name;
    }

    String encrypt(String user, String secret) {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        try {
            byte[] encrypted = cipher(key, Cipher.ENCRYPT_MODE, nonce, user).doFinal(secret.getBytes(UTF_8));
            return Base64.getEncoder()
                    .encodeToString(ByteBuffer.allocate(NONCE_BYTES + encrypted.length)
                            .put(nonce)
                            .put(encrypted)
                            .array());
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every JDK has AES-GCM", missing);
        }
    }

    /** Returns null if the text was encrypted with another key, or for another user. */
    @Nullable
    String decrypt(String user, String text) {
        return Stream.concat(Stream.of(key), others.stream())
                .flatMap(each -> Stream.ofNullable(decryptWith(each, user, text)))
                .findFirst()
                .orElse(null);
    }

    private static @Nullable String decryptWith(SecretKeySpec key, String user, String text) {
        try {
            byte[] bytes = Base64.getDecoder().decode(text);
            if (bytes.length < NONCE_BYTES + TAG_BITS / Byte.SIZE) {
                return null;
            }
            return new String(
                    cipher(key, Cipher.DECRYPT_MODE, bytes, user)
                            .doFinal(bytes, NONCE_BYTES, bytes.length - NONCE_BYTES),
                    UTF_8);
        } catch (GeneralSecurityException | IllegalArgumentException otherKey) {
            return null;
        }
    }

    /** A short value that is equal for equal secrets, and that cannot be computed without the key. */
    String check(Credential secret) {
        byte[] derived = secret.deriveKey(secret.accessKey() + HexFormat.of().formatHex(key.getEncoded()));
        return name + ":" + HexFormat.of().formatHex(derived, 0, CHECK_BYTES);
    }

    private static Cipher cipher(SecretKeySpec key, int mode, byte[] nonce, String user)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce, 0, NONCE_BYTES));
        cipher.updateAAD(user.getBytes(UTF_8));
        return cipher;
    }
}
