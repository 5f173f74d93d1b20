package io.pharos.broker.retention.tier;

import io.pharos.broker.core.statelog.StateTopic;
import io.pharos.broker.storage.store.MessageLookup;
import io.pharos.store.MessageStore;
import io.pharos.store.queue.QueueKey;
import io.pharos.store.replica.ReplicaLog;
import io.pharos.store.tier.CatalogChange;
import io.pharos.store.tier.LogWindow;
import io.pharos.store.tier.ObjectCatalog;
import io.pharos.store.tier.Pack;
import io.pharos.store.tier.PackName;
import io.pharos.store.tier.PackWriter;
import io.pharos.store.tier.QueueSpan;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uploads windows of the log, and backups, during one term as the master. An upload commits an intent, puts its objects, and
 * commits them. A failed put is repeated with the same bytes. Not thread-safe.
 */
final class Uploader {
    private static final Logger LOG = LoggerFactory.getLogger(Uploader.class);
    private static final long HOUR_MILLIS = 3_600_000;
    private static final int MAX_HALVINGS = 8;

    private final TierContext context;
    private final CatalogLog log;
    private final ReplicaLog local;
    private final OldestRecord windows;
    private final OldestRecord backups;

    /** The state for the next backup, which waits until the log before it is uploaded. */
    private @Nullable BackupManifest captured;

    private @Nullable Upload pending;

    /** How often the window's size was halved. A nearly full disk has space only for a small spool file. */
    private int halvings;

    /** Whether an attempt to capture, write or put a backup has begun and not succeeded. */
    private boolean backupFailed;

    /** After a failed backup, the due windows before this log offset are uploaded before the next attempt. */
    private long backupPostponedTo;

    /** The spool files that are not stored yet, by key, and the change that commits them. */
    private record Upload(Map<String, Path> files, CatalogChange commit) {}

    Uploader(TierContext context, CatalogLog log) {
        this.context = context;
        this.log = log;
        local = context.store().log();
        windows = new OldestRecord(local, context.tier());
        backups = new OldestRecord(local, context.tier());
    }

    /**
     * Makes one upload if it is due.
     *
     * @param now whether records count as due whatever their age
     * @return false if there was nothing to do
     */
    boolean step(boolean now) throws IOException {
        if (backupFailed && isWindowDue(now)) {
            postponeBackup();
        }
        Upload upload = pending;
        if (upload == null) {
            boolean isPostponed = log.catalog().uploadedTo() < backupPostponedTo && isWindowDue(now);
            boolean backupIsDue = captured == null && !isPostponed && isBackupDue(now);
            if (captured == null && !backupIsDue && !isWindowDue(now)) {
                return false;
            }
            if (!context.mayGrow().getAsBoolean()) {
                throw new IOException(
                        "the tier's catalog has used up the memory budget; raise the heap, or lower a retention");
            }
            Owner.require(context.objects(), log, context.settings());
            backupFailed = backupIsDue;
            BackupManifest backup = backupIsDue ? capture() : captured;
            backupFailed = backup != null && log.catalog().uploadedTo() >= backup.offset();
            try {
                upload = prepare(backup);
            } catch (IOException failure) {
                halvings = Math.min(MAX_HALVINGS, halvings + 1);
                Directories.delete(context.directory("spool"));
                throw failure;
            }
            halvings = Math.max(0, halvings - 1);
            announce(upload);
            pending = upload;
        }
        put(upload);
        pending = null;
        log.commit(upload.commit);
        Directories.delete(context.directory("spool"));
        if (upload.commit instanceof CatalogChange.CommitBackup) {
            captured = null;
            backupFailed = false;
            Directories.delete(context.directory("backup"));
        }
        return true;
    }

    /** A backup may be too large for the disk or the bucket. If the windows waited for it, the disk would fill. */
    private void postponeBackup() throws IOException {
        pending = null;
        captured = null;
        backupFailed = false;
        backupPostponedTo = local.confirmed();
        Directories.delete(context.directory("backup"));
    }

    private boolean isWindowDue(boolean now) throws IOException {
        long from = log.catalog().uploadedTo();
        long oldest = windows.oldestMillis(from);
        return oldest >= 0
                && (now || isOld(oldest) || local.confirmed() - Math.max(from, local.start()) >= windowBytes());
    }

    private boolean isBackupDue(boolean now) throws IOException {
        List<ObjectCatalog.Backup> stored = log.catalog().backups();
        if (!context.settings().backup() || stored.isEmpty()) {
            return context.settings().backup();
        }
        ObjectCatalog.Backup last = stored.getLast();
        boolean holdsPacks = log.catalog().tombstones().entrySet().stream()
                .anyMatch(tombstone -> Cleaner.waitsForBackup(tombstone.getKey(), tombstone.getValue(), stored));
        long oldest = holdsPacks || last.offset() < local.start() ? last.millis() : backups.oldestMillis(last.offset());
        return oldest >= 0 && (now || isOld(oldest));
    }

    /** After the clock was set back, a record of the future must not wait for it. */
    private boolean isOld(long millis) {
        return Math.abs(context.clock().wallMillis() - millis)
                >= context.settings().window().toMillis();
    }

    private long windowBytes() {
        return context.settings().windowBytes(local.segmentBytes());
    }

    private BackupManifest capture() throws IOException {
        long millis = context.clock().wallMillis();
        long offset = context.state().snapshots().export(Directories.createEmpty(context.directory("backup")));
        TierSettings settings = context.settings();
        captured = new BackupManifest(
                settings.cluster(),
                settings.brokerName(),
                offset,
                millis,
                context.store().localTier().queueEndsAt(offset));
        return captured;
    }

    private Upload prepare(@Nullable BackupManifest backup) throws IOException {
        Path spool = Directories.createEmpty(context.directory("spool"));
        if (backup != null && log.catalog().uploadedTo() >= backup.offset()) {
            return prepareBackup(backup, spool);
        }
        return prepareWindow(backup == null ? local.confirmed() : backup.offset(), spool);
    }

    private int generation() {
        return Objects.requireNonNull(log.catalog().identity()).generation();
    }

    private Upload prepareWindow(long limit, Path spool) throws IOException {
        ObjectCatalog catalog = log.catalog();
        long previous = catalog.uploadedTo();
        MessageStore store = context.store();
        if (previous > 0 && previous < local.start()) {
            LOG.warn(
                    "log was deleted before its upload, and tiered storage lacks it from=[{}] to=[{}]",
                    previous,
                    local.start());
        }
        LogWindow window = new LogWindow(local, store.localTier(), Math.max(previous, local.start()));
        MessageLookup lookup = new MessageLookup(store);
        window.extend(Math.min(limit, window.from() + (windowBytes() >> halvings)), record -> {
            String topic = record.topic();
            long offset = record.physicalOffset();
            // The catalog lacks the deletions from before the tier, so a deleted topic's waiting messages must stay out
            // too.
            return !StateTopic.holds(record)
                    && offset >= store.begun(topic)
                    && offset >= catalog.deletedAt(topic)
                    && !lookup.isDeleted(record);
        });
        long attempt = ThreadLocalRandom.current().nextLong();
        Map<String, Path> files = new LinkedHashMap<>();
        List<Pack> packs = new ArrayList<>();
        List<QueueSpan> spans = new ArrayList<>();
        for (Map.Entry<Integer, List<QueueKey>> queues :
                window.classes(this::retentionHours).entrySet()) {
            log.requireMaster();
            PackName name = new PackName(generation(), window.from(), attempt, queues.getKey());
            Path file = spool.resolve(queues.getKey().toString());
            PackWriter.Written written = PackWriter.write(window, queues.getValue(), name, file);
            files.put(name.key(), file);
            packs.add(written.pack());
            spans.addAll(written.spans());
        }
        return new Upload(files, new CatalogChange.Commit(previous, window.to(), packs, spans));
    }

    private int retentionHours(String topic) {
        long hours = (context.retentionMillis().applyAsLong(topic) - 1) / HOUR_MILLIS + 1;
        return (int) Math.min(Integer.MAX_VALUE, hours);
    }

    /** The captured catalog lacks the last windows, so the backup gets the current one. */
    private Upload prepareBackup(BackupManifest manifest, Path spool) throws IOException {
        Path directory = context.directory("backup");
        manifest.writeTo(directory);
        context.settings().inForce().get().writeTo(directory);
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(directory.resolve(TierState.NAME)))) {
            context.tier().writeCatalog(out);
        }
        Path file = spool.resolve("backup");
        String key = BackupArchive.write(
                directory, file, generation(), manifest.offset(), BackupArchive.nextSequence(context.objects()));
        return new Upload(
                new LinkedHashMap<>(Map.of(key, file)),
                new CatalogChange.CommitBackup(new ObjectCatalog.Backup(key, manifest.offset(), manifest.millis())));
    }

    private void announce(Upload upload) throws IOException {
        if (!upload.files.isEmpty() || !log.catalog().intended().isEmpty()) {
            log.commit(new CatalogChange.Intent(
                    List.copyOf(upload.files.keySet()), context.clock().wallMillis()));
        }
    }

    private void put(Upload upload) throws IOException {
        for (Map.Entry<String, Path> file : new LinkedHashMap<>(upload.files).entrySet()) {
            log.requireMaster();
            if (!Files.exists(file.getValue())) {
                pending = null;
                throw new IOException("the spool file " + file.getValue() + " was deleted before its upload");
            }
            context.objects().put(file.getKey(), file.getValue());
            upload.files.remove(file.getKey());
            LOG.debug("object uploaded key=[{}]", file.getKey());
        }
    }
}
