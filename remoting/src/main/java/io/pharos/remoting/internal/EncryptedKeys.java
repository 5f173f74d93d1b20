package io.pharos.remoting.internal;

import java.io.IOException;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Decrypts private keys. The JDK reads only some of OpenSSL's schemes, and Bouncy Castle reads the others, as in Apache RocketMQ's
 * servers. The servers and commands have that library; an application that uses the client may not. Stateless.
 */
final class EncryptedKeys {
    private static final String CONVERT = "convert the key with 'openssl pkcs8 -topk8 -v2 aes256'";

    private EncryptedKeys() {}

    /** Returns the PKCS#8 key in an {@code EncryptedPrivateKeyInfo} (RFC 5958). */
    static byte[] decryptPkcs8(byte[] der, @Nullable String password) throws GeneralSecurityException {
        char[] secret = require(password);
        try {
            return decryptByJdk(der, secret);
        } catch (IOException | GeneralSecurityException unreadable) {
            requireBouncyCastle(unreadable);
        }
        try {
            return BouncyCastleKeys.decryptPkcs8(der, secret);
        } catch (GeneralSecurityException unreadable) {
            throw failure("", unreadable);
        }
    }

    /** Returns the PKCS#1 or SEC 1 key of a PEM block, given the two values of its header {@code DEK-Info}. */
    static byte[] decryptTraditional(byte[] content, String cipher, String hexIv, @Nullable String password)
            throws GeneralSecurityException {
        char[] secret = require(password);
        requireBouncyCastle(null);
        try {
            return BouncyCastleKeys.decryptTraditional(content, cipher, hexIv, secret);
        } catch (GeneralSecurityException unreadable) {
            throw failure("", unreadable);
        }
    }

    private static byte[] decryptByJdk(byte[] der, char[] password) throws IOException, GeneralSecurityException {
        EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(der);
        // For PBES2 the scheme's full name is what its parameters print as.
        String scheme = "PBES2".equals(info.getAlgName()) || "1.2.840.113549.1.5.13".equals(info.getAlgName())
                ? String.valueOf(info.getAlgParameters())
                : info.getAlgName();
        Cipher cipher = Cipher.getInstance(scheme);
        cipher.init(
                Cipher.DECRYPT_MODE,
                SecretKeyFactory.getInstance(scheme).generateSecret(new PBEKeySpec(password)),
                info.getAlgParameters());
        return info.getKeySpec(cipher).getEncoded();
    }

    private static char[] require(@Nullable String password) throws GeneralSecurityException {
        if (password == null) {
            throw new GeneralSecurityException("the private key is encrypted and there is no password");
        }
        return password.toCharArray();
    }

    private static void requireBouncyCastle(@Nullable Exception cause) throws GeneralSecurityException {
        try {
            Class.forName("org.bouncycastle.openssl.PEMParser", false, EncryptedKeys.class.getClassLoader());
        } catch (ClassNotFoundException missing) {
            throw failure("add the dependency org.bouncycastle:bcpkix-jdk18on, or ", cause);
        }
    }

    private static GeneralSecurityException failure(String otherRemedy, @Nullable Exception cause) {
        return new GeneralSecurityException(
                "the private key cannot be decrypted; check its password. If that is right, its encryption is not supported; "
                        + otherRemedy + CONVERT,
                cause);
    }
}
