package io.pharos.broker.state.registration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.base.FileOps;
import io.pharos.protocol.internal.roster.StoreRuns;
import io.pharos.protocol.internal.roster.SystemTopicNames;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file with a store's {@link StoreRuns}. No failure stops the broker, which must start and serve reads with a full disk too. */
record StoreRunsFile(Path directory, FileOps files) {
    private static final Logger LOG = LoggerFactory.getLogger(StoreRunsFile.class);
    private static final String NAME = "store-runs";
    private static final int MAX_CHECKED_QUEUES = 100;

    boolean exists() {
        return Files.exists(directory.resolve(NAME));
    }

    StoreRuns read() {
        try {
            return StoreRuns.parse(new String(files.read(directory.resolve(NAME)), UTF_8));
        } catch (IOException absent) {
            return StoreRuns.NONE;
        }
    }

    /** Returns whether they are on disk. A broker claims no others, or it would lack them after a restart. */
    boolean write(StoreRuns runs) {
        Path partial = directory.resolve(NAME + ".tmp");
        try {
            files.writeAndSync(partial, runs.text().getBytes(UTF_8));
            files.rename(partial, directory.resolve(NAME));
            files.syncFolder(directory);
            return true;
        } catch (IOException failure) {
            LOG.warn("run of this store not recorded file=[{}] cause=[{}]", partial, failure.toString());
            return false;
        }
    }

    /** Whether a queue ends with a message that was stored at this broker's address, which a fresh copy has not. */
    static boolean hasOwnMessages(MessageStore store, String cluster, String name) {
        int checked = 0;
        try {
            for (String topic : store.topics()) {
                int queues = SystemTopicNames.contains(topic, cluster, name) ? 0 : store.queueIdLimit(topic);
                for (int queue = 0; queue < queues && checked < MAX_CHECKED_QUEUES; queue++) {
                    long end = store.maxOffset(topic, queue);
                    if (end > store.minOffset(topic, queue)) {
                        checked++;
                        if (store.entries(topic, queue, end - 1, 1).stream()
                                .flatMap(entry -> store.recordAt(entry.physicalOffset()).stream())
                                .anyMatch(last ->
                                        last.storeHost().equals(store.settings().storeHost()))) {
                            return true;
                        }
                    }
                }
            }
        } catch (IOException | UncheckedIOException failure) {
            LOG.warn("origin of this store's messages not checked cause=[{}]", failure.toString());
        }
        return false;
    }
}
