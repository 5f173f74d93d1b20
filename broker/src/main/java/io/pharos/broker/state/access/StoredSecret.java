package io.pharos.broker.state.access;

import org.jspecify.annotations.Nullable;

/** A secret as the log and the snapshot have it: in plain text, or encrypted with the key file. */
record StoredSecret(boolean encrypted, String text) {
    static StoredSecret of(String user, String secret, @Nullable SecretCipher keyFile) {
        return keyFile == null
                ? new StoredSecret(false, secret)
                : new StoredSecret(true, keyFile.encrypt(user, secret));
    }

    /** Null if it needs another key. */
    @Nullable
    String reveal(String user, @Nullable SecretCipher keyFile) {
        if (!encrypted) {
            return text;
        }
        return keyFile == null ? null : keyFile.decrypt(user, text);
    }

    /** The same secret, encrypted with the current key if it needs the other one. */
    StoredSecret withCurrentKey(String user, @Nullable SecretCipher keyFile) {
        String secret =
                encrypted && keyFile != null && keyFile.needsOtherKey(user, text) ? reveal(user, keyFile) : null;
        return secret == null ? this : of(user, secret, keyFile);
    }

    @Override
    public String toString() {
        return "secret";
    }
}
