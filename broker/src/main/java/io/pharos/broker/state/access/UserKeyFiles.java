package io.pharos.broker.state.access;

import io.pharos.broker.config.AccessKeys;
import io.pharos.server.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The keys that encrypt users' secrets. Any thread may call {@link #cipher}, and only one {@link #reload}. */
final class UserKeyFiles {
    private static final Logger LOG = LoggerFactory.getLogger(UserKeyFiles.class);

    /** Without {@code otherUserKeyFile}, the second key is beside the first, under its name and this suffix. */
    private static final String OTHER_SUFFIX = ".other";

    /** A new key only decrypts for this many reloads, so that the other replicas read their files before they need it. */
    private static final int RELOADS_BEFORE_USE = 3;

    private final Settings config;
    private volatile @Nullable SecretCipher cipher;
    private String problem = "";
    private volatile int reloadsWithNewKey;

    /** Throws with the file, the cause and the remedy. */
    UserKeyFiles(Settings config) throws IOException {
        this.config = config;
        if (!config.get(AccessKeys.KEY_FILE).isEmpty()) {
            cipher = read(config);
        } else if (!config.get(AccessKeys.OTHER_KEY_FILE).isEmpty()) {
            throw new IOException("otherUserKeyFile only decrypts; name the key that encrypts in userKeyFile");
        }
    }

    private static SecretCipher read(Settings config) throws IOException {
        Path file = config.place(AccessKeys.KEY_FILE);
        boolean isNamed = !config.get(AccessKeys.OTHER_KEY_FILE).isEmpty();
        Path other = isNamed ? config.place(AccessKeys.OTHER_KEY_FILE) : Path.of(file + OTHER_SUFFIX);
        return SecretCipher.ofFile(AccessKeys.KEY_FILE.name(), file)
                .alsoReading(
                        isNamed || Files.exists(other)
                                ? SecretCipher.ofFile(AccessKeys.OTHER_KEY_FILE.name(), other)
                                : null);
    }

    /** Whether the files name a key that does not encrypt yet. */
    boolean isSwitching() {
        return reloadsWithNewKey > 0;
    }

    /** Null without a key file. */
    @Nullable
    SecretCipher cipher() {
        return cipher;
    }

    /**
     * Returns whether the keys have changed. Earlier keys still decrypt, so that a step taken too early locks nobody out. An unknown
     * key that simply replaces the one in use is no step of a rotation: the other replicas could not read what it encrypts.
     */
    boolean reload() {
        SecretCipher before = cipher;
        if (before == null) {
            return false;
        }
        try {
            SecretCipher fresh = read(config);
            if (!fresh.reads(before) && !before.reads(fresh)) {
                throw new IOException(
                        "neither key file has the key in use; keep it as the other key, or restart the broker");
            }
            problem = "";
            int reloads = fresh.encryptsLike(before) ? 0 : reloadsWithNewKey + 1;
            reloadsWithNewKey = reloads;
            SecretCipher next = reloads > RELOADS_BEFORE_USE ? fresh.alsoReading(before) : before.alsoReading(fresh);
            if (next.hasKeysOf(before)) {
                return false;
            }
            cipher = next;
            LOG.info("user keys reloaded");
            return true;
        } catch (IOException unusable) {
            if (!problem.equals(unusable.getMessage())) {
                problem = String.valueOf(unusable.getMessage());
                LOG.error("user keys not reloaded, the previous ones stay in use reason=[{}]", problem);
            }
            return false;
        }
    }
}
