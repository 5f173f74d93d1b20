package io.pharos.protocol.internal.message;

import com.github.luben.zstd.util.Native;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Loads the native code of Zstandard. It must be unpacked to a file first, and the temporary directory may be mounted
 * {@code noexec}. Call this before each use: a class of zstd-jni that has failed to initialize stays unusable.
 */
public final class ZstdLibrary {
    private ZstdLibrary() {}

    /** As {@link #load(Path)}, with the working directory. */
    public static void load() {
        if (!Native.isLoaded()) {
            load(Path.of("").toAbsolutePath());
        }
    }

    /**
     * Tries the temporary directory, then the given one, and then the user's home. No file remains there.
     *
     * @throws IllegalStateException with the cause and the remedy
     */
    public static void load(Path fallback) {
        try {
            Native.load();
        } catch (IllegalCallerException denied) {
            throw new IllegalStateException(
                    "the Zstandard library cannot be loaded, because native access is denied;"
                            + " set the JVM option --enable-native-access=ALL-UNNAMED",
                    denied);
        } catch (LinkageError failure) {
            for (Path directory : List.of(fallback, Path.of(System.getProperty("user.home")))) {
                try {
                    Native.load(Files.createDirectories(directory).toFile());
                    return;
                } catch (IOException | LinkageError next) {
                    failure.addSuppressed(next);
                }
            }
            throw new IllegalStateException(
                    "the Zstandard library cannot be loaded: "
                            + String.valueOf(failure.getMessage()).replace('\n', ' ')
                            + "; set the JVM option -Djava.io.tmpdir to a writable directory that is not mounted noexec",
                    failure);
        }
    }
}
