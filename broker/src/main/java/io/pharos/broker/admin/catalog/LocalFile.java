package io.pharos.broker.admin.catalog;

import io.pharos.base.FileOps;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A JSON file that only this replica has. A broker must serve without it, also with a full disk. Not thread-safe; blocks. */
final class LocalFile<T> {
    private static final Logger LOG = LoggerFactory.getLogger(LocalFile.class);

    private final FileOps files = FileOps.system();
    private final Path directory;
    private final Path file;
    private T stored;
    private boolean hasFailed;

    /** {@code absent} stands for a missing or corrupt file. */
    LocalFile(Path directory, String name, Class<T> type, T absent) {
        this.directory = directory;
        file = directory.resolve(name);
        T content = read(type);
        stored = content == null ? absent : content;
    }

    private @Nullable T read(Class<T> type) {
        try {
            return Files.exists(file)
                    ? JsonMapper.STRICT.decode(file.toString(), ByteBuffer.wrap(files.read(file)), type)
                    : null;
        } catch (IOException | RequestFailed unreadable) {
            LOG.warn("unreadable file ignored file=[{}] cause=[{}]", file, unreadable.toString());
            return null;
        }
    }

    T stored() {
        return stored;
    }

    /** Writes a value that has changed. After a failure, the next call tries again. */
    void store(T value) {
        if (value.equals(stored)) {
            return;
        }
        Path partial = file.resolveSibling(file.getFileName() + ".tmp");
        try {
            files.writeAndSync(partial, JsonMapper.STRICT.encode(value));
            files.rename(partial, file);
            files.syncFolder(directory);
            stored = value;
            hasFailed = false;
        } catch (IOException failure) {
            if (!hasFailed) {
                LOG.warn("file not written file=[{}] cause=[{}]", file, failure.toString());
            }
            hasFailed = true;
        }
    }
}
