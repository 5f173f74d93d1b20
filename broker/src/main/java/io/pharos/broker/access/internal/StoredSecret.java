package io.pharos.broker.access.internal;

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

    @Override
    public String toString() {
        return "secret";
    }
}
