package io.pharos.broker.consume.order;

import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps what groups have finished at other brokers over a restart, so that they need not wait for one that is down by then. Each
 * replica has its own file. Apache RocketMQ ignores it, and without it a group only waits longer. Thread-safe;
 * blocks on disk I/O.
 */
final class ProgressFile {
    private static final Logger LOG = LoggerFactory.getLogger(ProgressFile.class);

    private final GenerationalFile file;
    private final Barriers barriers;
    private Content saved;
    private volatile boolean isNewStore;

    /** {@code isNewStore} says that a build with this file has created the store, or has taken it over from Apache RocketMQ. */
    record Content(boolean isNewStore, List<KnownProgress> groups) {}

    ProgressFile(Path path, Barriers barriers) {
        this.barriers = barriers;
        file = GenerationalFile.sealed(path, 2, FileOps.system());
        saved = load(file);
        isNewStore = saved.isNewStore;
        barriers.restore(saved.groups);
    }

    private static Content load(GenerationalFile file) {
        Content empty = new Content(false, List.of());
        try {
            return file.load()
                    .content()
                    .map(json -> JsonMapper.STRICT.decode("progress", ByteBuffer.wrap(json), Content.class))
                    .orElse(empty);
        } catch (IOException | RequestFailed unreadable) {
            LOG.warn("progress of moves not restored file=[{}] reason=[{}]", file.path(), unreadable.toString());
            return empty;
        }
    }

    /** False for a store that a release before 1.4 has created, whose topics get their first slots only from a command. */
    boolean isNewStore() {
        return isNewStore;
    }

    void storeCreated() {
        isNewStore = true;
        save();
    }

    /** Writes the file if its content has changed. A failure is repeated only for the next change. */
    synchronized void save() {
        Content now = new Content(isNewStore, barriers.known());
        if (!now.equals(saved)) {
            saved = now;
            try {
                file.write(JsonMapper.STRICT.encode(now));
            } catch (IOException failure) {
                LOG.warn("progress of moves not stored file=[{}] reason=[{}]", file.path(), failure.toString());
            }
        }
    }
}
