package io.pharos.broker.retention.tier;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.broker.core.settings.LiveConfig;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.broker.storage.store.StoreRestore;
import io.pharos.store.MessageStore;
import io.pharos.store.ReadLimits;
import io.pharos.store.StoreRefused;
import io.pharos.store.StoreSettings;
import io.pharos.store.replica.LogBase;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Completes a {@link Restore} at a broker's first start, when the size of its segments is known. Each step can be repeated. */
public final class PendingRestore implements StoreRestore {
    static final String DIRECTORY = "restore";

    private static final Logger LOG = LoggerFactory.getLogger(PendingRestore.class);
    private static final String REASON = "the broker is being restored; send to another broker";

    private final LiveConfig config;

    public PendingRestore(LiveConfig config) {
        this.config = config;
    }

    @Override
    public void prepareLog(StoreSettings settings, Clock clock) throws IOException {
        Path directory = settings.root().resolve(DIRECTORY);
        if (Files.exists(directory.resolveSibling(DIRECTORY + ".partial"))) {
            throw new IOException("a restore into " + settings.root() + " was interrupted; run pharos restore again");
        }
        if (!Files.exists(directory.resolve(BackupManifest.FILE))) {
            return;
        }
        BackupManifest manifest = BackupManifest.readFrom(directory);
        try (MessageStore store =
                MessageStore.open(settings, ReadLimits.DEFAULT, 0, clock, (topic, queueId, offset) -> {})) {
            if (store.logEnd() == store.logStart()) {
                long segment = settings.segmentBytes();
                store.log().fence(REASON);
                store.log().startAt(new LogBase((manifest.offset() / segment + 1) * segment, manifest.queueEnds()));
            }
        }
    }

    @Override
    public void install(MessageStore store, StateLog state) throws IOException {
        Path directory = store.settings().root().resolve(DIRECTORY);
        if (!Files.exists(directory)) {
            return;
        }
        if (store.logEnd() == store.logStart() && Files.exists(directory.resolve(BackupManifest.FILE))) {
            // A component may move its files, so it gets links, and an interrupted start finds them again.
            Path copy = Directories.createEmpty(directory.resolve("installing"));
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    link(file, copy.resolve(String.valueOf(file.getFileName())));
                }
            }
            TierState tier = new TierState();
            tier.restore(Files.readAllBytes(copy.resolve(TierState.NAME)));
            tier.catalog().skipTo(store.logStart());
            Files.delete(copy.resolve(TierState.NAME));
            Files.write(copy.resolve(TierState.NAME), TierState.encode(tier.catalog()));
            state.snapshots().install(copy, store.logEnd());
            BackupSettings.readFrom(directory).applyTo(config);
            appendMarker(store, state);
            LOG.info(
                    "restored from a backup upTo=[{}]",
                    Instant.ofEpochMilli(BackupManifest.readFrom(directory).millis()));
        }
        Directories.delete(directory);
        FileOps.system().syncFolder(store.settings().root());
    }

    private static void link(Path file, Path target) throws IOException {
        try {
            Files.createLink(target, file);
        } catch (IOException | UnsupportedOperationException noLinks) {
            try (FileChannel copy = FileChannel.open(Files.copy(file, target), StandardOpenOption.WRITE)) {
                copy.force(true);
            }
        }
    }

    /** A group treats a replica without records as a new one, which copies its state from another. */
    private static void appendMarker(MessageStore store, StateLog state) throws IOException {
        String fenced = store.fenced().map(StoreRefused::getMessage).orElse(null);
        store.log().fence(null);
        try {
            state.appendMarker();
        } finally {
            store.log().fence(fenced);
        }
        store.log().flush();
    }
}
