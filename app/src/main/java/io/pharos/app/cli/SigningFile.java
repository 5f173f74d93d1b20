package io.pharos.app.cli;

import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.base.Clock;
import io.pharos.protocol.auth.Credential;
import io.pharos.server.access.Credentials;
import io.pharos.server.access.CredentialsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;

/** The credential of {@code --credentials}. It follows its file, so that a console or a drain outlasts a rotation. Thread-safe. */
final class SigningFile {
    private static final long RELOAD_NANOS = Duration.ofSeconds(1).toNanos();

    private final CredentialsFile file;
    private final Clock clock;

    /** A pipe can be read only once. */
    private final boolean isReloadable;

    private Credential credential;
    private long readNanos;

    /** Throws unless the file has exactly one credential. */
    SigningFile(Path path, Clock clock) {
        try {
            file = CredentialsFile.open(path);
        } catch (IOException unusable) {
            throw AdminException.invalid(String.valueOf(unusable.getMessage()));
        }
        Collection<Credentials.Entry> all = file.current().all();
        if (all.size() != 1) {
            throw AdminException.invalid("--credentials " + path + " has " + all.size()
                    + " credentials; give a file with the one to sign with");
        }
        credential = all.iterator().next().credential();
        this.clock = clock;
        readNanos = clock.monotonicNanos();
        isReloadable = Files.isRegularFile(path);
    }

    /** The previous one stays while the file is unusable. */
    synchronized Credential current() {
        if (isReloadable && clock.monotonicNanos() - readNanos >= RELOAD_NANOS) {
            readNanos = clock.monotonicNanos();
            file.reload();
            Collection<Credentials.Entry> all = file.current().all();
            credential = all.size() == 1 ? all.iterator().next().credential() : credential;
        }
        return credential;
    }
}
