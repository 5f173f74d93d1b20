package io.pharos.server.access;

import io.pharos.server.text.TextFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current credentials in a file. HMAC secrets cannot be stored as hashes, so a file that anyone but its owner can
 * read is rejected.
 *
 * <p>Any thread may call {@link #current}. Only one thread may call {@link #reload}.
 */
public final class CredentialsFile {
    private static final Logger LOG = LoggerFactory.getLogger(CredentialsFile.class);
    private static final long MAX_BYTES = 1 << 20;
    private static final Set<PosixFilePermission> OTHERS = EnumSet.of(
            PosixFilePermission.GROUP_READ,
            PosixFilePermission.GROUP_WRITE,
            PosixFilePermission.OTHERS_READ,
            PosixFilePermission.OTHERS_WRITE);

    private final Path file;
    private byte[] text;
    private String problem = "";
    private final UnaryOperator<Credentials> complete;
    private volatile Credentials current;

    private CredentialsFile(Path file, byte[] text, UnaryOperator<Credentials> complete) {
        this.file = file;
        this.text = text;
        this.complete = complete;
        this.current = complete.apply(Credentials.parse(text));
    }

    /**
     * Reads a file for the first time.
     *
     * @throws IOException with one line that names the file, the error and the remedy
     */
    public static CredentialsFile open(Path file) throws IOException {
        return open(file, UnaryOperator.identity());
    }

    /** Reads a file for the first time, with a function that adds credentials from elsewhere to each version of it. */
    public static CredentialsFile open(Path file, UnaryOperator<Credentials> complete) throws IOException {
        try {
            return new CredentialsFile(file, read(file), complete);
        } catch (IllegalArgumentException wrong) {
            throw new IOException("credentialsFile " + file + " refused: " + wrong.getMessage(), wrong);
        }
    }

    /** The credentials that are in effect. */
    public Credentials current() {
        return current;
    }

    /** Reloads the file if it has changed. If it is unusable, the previous credentials stay in effect. */
    public void reload() {
        try {
            byte[] fresh = read(file);
            if (!Arrays.equals(fresh, text)) {
                Credentials next = complete.apply(Credentials.parse(fresh));
                text = fresh;
                current = next;
                LOG.info(
                        "credentials reloaded file=[{}] credentials=[{}]",
                        file,
                        next.all().size());
            }
            problem = "";
        } catch (IOException | IllegalArgumentException unusable) {
            String why = String.valueOf(unusable.getMessage());
            if (!why.equals(problem)) {
                problem = why;
                LOG.error("credentials not reloaded, the previous ones stay in use file=[{}] reason=[{}]", file, why);
            }
        }
    }

    private static byte[] read(Path file) throws IOException {
        try {
            if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                Set<PosixFilePermission> granted = Files.getPosixFilePermissions(file);
                if (granted.stream().anyMatch(OTHERS::contains)) {
                    throw new IOException("credentialsFile " + file
                            + " refused: others than its owner can read or change it; run: chmod 600 " + file);
                }
            }
            if (Files.size(file) > MAX_BYTES) {
                throw new IOException(
                        "credentialsFile " + file + " refused: it is longer than " + MAX_BYTES + " bytes");
            }
            return TextFiles.read(file).stripTrailing().getBytes(StandardCharsets.UTF_8);
        } catch (NoSuchFileException missing) {
            throw new IOException("credentialsFile " + file + " is not there", missing);
        }
    }
}
