package io.pharos.store;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.base.internal.BackgroundJob;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.file.DiskSpace;
import io.pharos.store.file.FileDeleter;
import io.pharos.store.index.KeyIndex;
import io.pharos.store.log.CommitLog;
import io.pharos.store.log.Segment;
import io.pharos.store.queue.Cutoff;
import io.pharos.store.queue.QueueKey;
import io.pharos.store.queue.Queues;
import io.pharos.store.queue.TopicExpiry;
import io.pharos.store.recovery.StoreLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes old messages and monitors disk usage. Confined to the thread that writes the queues, except for {@link
 * #change}, {@link #deleteExpired} and {@link #diskPercent}.
 *
 * <p>A deleted segment becomes unreachable at once. Its file is moved out of the log directory, so that a crash leaves
 * no partial segment there. After the last reader has released it, its space is freed in steps, because freeing a
 * gigabyte at once stalls all other disk I/O.
 */
final class Retention {
    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);
    private static final int QUEUES_PER_STEP = 500;

    /** Deletion pauses while readers still hold this many removed segments. */
    private static final int MAX_RETIRED = 8;

    /** Forced deletion stops once this many files could not be freed, because it would not help. */
    private static final int MAX_FAILED_DELETIONS = 3;

    /** Forced deletion is announced this many percentage points of the disk before it begins. */
    private static final int NOTICE_PERCENT = 5;

    private static final String DELETED = "deleted-";

    final RetentionClock time;
    final WaitingMessages waiting;

    private final StoreSettings store;
    private final CommitLog log;
    private final Queues queues;
    private final KeyIndex keys;
    private final LogWriter writer;
    private final DiskSpace disk;
    private final Clock clock;
    private final List<LongSupplier> pins = new CopyOnWriteArrayList<>();

    /** Segments that were removed from the log but may still have readers. */
    private final List<Segment> retired = new ArrayList<>();

    /** A segment that was removed from the log, but whose file may still be in the log directory. */
    private @Nullable Segment removed;

    /** Holds the files whose space has not been freed yet. */
    private final FileDeleter deleter = new FileDeleter();

    /** Queues that may still have files for deleted messages. */
    private Iterator<QueueKey> queuesToTrim = Collections.emptyIterator();

    /** The age of the first segment once it has a successor. Cached because a failing read can take seconds. */
    private @Nullable Age age;

    private final DisplacedSegments displaced;

    private volatile DiskSpace.@Nullable Use use;

    /** Store time of the log's first record, if the log starts after offset 0; otherwise negative. */
    private volatile long firstMillis = -1;

    /** The log start that {@link #firstMillis} was read for. */
    private long firstMillisAt;

    private boolean full;

    /** The limit that the disk usage has exceeded, while it is {@link #full}. */
    private int exceededPercent;

    /** Whether the warning that no checkpoint covers expired messages was logged. */
    private boolean warnedUncovered;

    /** Whether the failure to delete the first segment was logged. */
    private final BackgroundJob job = new BackgroundJob("deletion of expired segments");

    private volatile RetentionSettings settings;
    private volatile TopicExpiry expiry = TopicExpiry.NONE;
    private volatile LongSupplier uploadedTo = () -> Long.MAX_VALUE;
    private volatile long localBytes;
    private volatile LongSupplier localMillis = () -> 0;
    private volatile int percent = -1;

    /** Set by {@link #deleteExpired}, until the next step begins. */
    private final AtomicBoolean newRequest = new AtomicBoolean();

    private boolean requested;

    Retention(
            StoreSettings store,
            RetentionSettings settings,
            StoreLoader.Opened opened,
            LogWriter writer,
            DiskSpace disk,
            Clock clock)
            throws IOException {
        displaced = new DisplacedSegments(store.commitLog());
        this.store = store;
        this.settings = settings;
        this.log = opened.log();
        this.queues = opened.queues();
        this.keys = opened.keys();
        this.writer = writer;
        this.disk = disk;
        this.clock = clock;
        time = new RetentionClock(store.root(), clock, writer::mark);
        waiting = new WaitingMessages(queues);
    }

    /** When the last message of a segment was stored, or a little later. */
    private record Age(Segment segment, long newestMillis) {}

    /** Deletes the files that the previous run had started to delete. */
    static void deleteLeftovers(Path root) throws IOException {
        try (Stream<Path> files = Files.list(root)) {
            for (Path file : files.toList()) {
                if (String.valueOf(file.getFileName()).matches(DELETED + "[0-9]{20}")) {
                    try {
                        Files.delete(file);
                    } catch (IOException failure) {
                        LOG.error(
                                "space of a deleted file was not freed, retrying at the next startup file=[{}]",
                                file,
                                failure);
                    }
                }
            }
        }
    }

    /** Changes the settings, with effect from the next check. */
    void change(RetentionSettings next) {
        settings = next;
    }

    /** Requests the deletion of expired messages, whatever the hour. */
    void deleteExpired() {
        time.endStartupHold();
        newRequest.set(true);
    }

    /** Keeps everything from the supplied offset on. */
    void pin(LongSupplier offset) {
        pins.add(offset);
    }

    /** As {@link io.pharos.store.tier.LocalTier#attach}. */
    void tier(LongSupplier uploaded, long maxLocalBytes) {
        pin(uploaded);
        uploadedTo = uploaded;
        localBytes = maxLocalBytes;
    }

    void keepLocal(LongSupplier millis) {
        localMillis = millis;
    }

    private boolean exceedsLocalBytes(Segment[] segments) throws IOException {
        if (localBytes == 0 || !isTiered() || log.end() - log.start() <= localBytes) {
            return false;
        }
        long keepMillis = localMillis.getAsLong();
        return keepMillis == 0 || time.cutoff(keepMillis).covers(segments[0].end(), newestMillis(segments));
    }

    private boolean isTiered() {
        return uploadedTo.getAsLong() != Long.MAX_VALUE;
    }

    /** The usage of the fuller disk in percent; -1 if unknown. */
    int diskPercent() {
        return percent;
    }

    private long keepMillis() {
        return Math.max(settings.keep().toMillis(), expiry.minKeepMillis());
    }

    /** By the wall clock, so only for decisions that delete nothing. */
    private long expiredBeforeMillis() {
        return clock.wallMillis() - keepMillis();
    }

    void expireBy(TopicExpiry topics) {
        expiry = topics;
    }

    /** Whether records before the log's start may be unexpired, and are not in tiered storage. Thread-safe. */
    boolean lacksUnexpired() {
        return log.start() > (isTiered() ? uploadedTo.getAsLong() : 0) && firstMillis > expiredBeforeMillis();
    }

    /** Whether the log's newest record has expired, or tiered storage keeps the group's old records. Thread-safe. */
    boolean isExpired() {
        return isTiered() || writer.mark().storeMillis() <= expiredBeforeMillis();
    }

    /** Thread-safe. */
    boolean hasCapacityFor(long bytes) {
        DiskSpace.Use now = use;
        return now != null && now.percentWithout(-bytes) <= settings.cleanPercent();
    }

    /** Empties the log. Its segments are kept until they expire or the disk needs their space. */
    void displaceLog() throws IOException {
        displaced.takeFrom(log, clock.wallMillis());
    }

    private void readFirstMillis() throws IOException {
        Segment[] segments = log.segments();
        long start = log.start();
        if (start != firstMillisAt && segments.length > 0 && log.end() > start) {
            firstMillis = storeMillis(segments[0]);
            firstMillisAt = start;
        }
    }

    /** Checks the disk usage, and rejects sends while the disk is too full. */
    void checkDiskUsage() {
        try {
            readFirstMillis();
            DiskSpace.Use ofLog = disk.of(store.commitLog());
            use = ofLog;
            log.reserve().grow(log.end() - log.start(), ofLog);
            percent = Math.max(ofLog.percent(), disk.of(store.root()).percent());
        } catch (IOException failure) {
            if (percent >= 0) {
                LOG.warn(
                        "reading disk usage failed, disk usage limits are not enforced path=[{}]",
                        store.commitLog(),
                        failure);
            }
            use = null;
            percent = -1;
        }
        boolean wasFull = full;
        RetentionSettings limits = settings;
        boolean isAboveLimit = percent > limits.fullPercent();
        if (isAboveLimit) {
            exceededPercent = limits.fullPercent();
        }
        // An operator who raises the limit wants sends to resume.
        full = isAboveLimit || (wasFull && limits.fullPercent() <= exceededPercent && percent > limits.forcePercent());
        if (full) {
            writer.refuse(new StoreRefused(
                    StoreRefused.Reason.UNAVAILABLE,
                    "the disk of " + store.root() + " is " + percent + " % full and sends are rejected"
                            + (isAboveLimit ? " above " : ", because it was above ") + exceededPercent + " %; "
                            + remedy() + "; at "
                            + limits.forcePercent() + " % sends resume automatically"));
        } else {
            writer.refuse(null);
        }
        if (full != wasFull) {
            LOG.warn(
                    full
                            ? "disk full, sends are rejected path=[{}] percent=[{}]"
                            : "disk space recovered, sends are accepted again path=[{}] percent=[{}]",
                    store.root(),
                    percent);
        }
    }

    private String remedy() {
        return uploadedTo.getAsLong() < log.start() + log.segmentBytes()
                ? "messages stay until they are uploaded, so check tieredStoreUrl with pharos storage status, or free disk space"
                : "free disk space or lower fileReservedTime";
    }

    /**
     * Performs a small part of the pending deletions.
     *
     * @param checkpoints must cover the queue entries of a deleted segment, because crash recovery could not rebuild
     *     them
     */
    void step(Checkpoints checkpoints) {
        // First, so that a cutoff from before a request cannot end that request.
        requested |= newRequest.getAndSet(false);
        try {
            Cutoff cutoff = time.cutoff(keepMillis());
            deleteDisplaced(cutoff);
            deleteFirst(checkpoints, cutoff);
            readFirstMillis();
            job.succeeded();
        } catch (IOException failure) {
            // No later segment is deleted first, because the log directory would have a gap.
            if (job.failed(failure)) {
                LOG.error("deleting expired messages failed, retrying", failure);
            }
        }
        reclaim();
        try {
            for (int i = 0; i < QUEUES_PER_STEP && queuesToTrim.hasNext(); i++) {
                queues.dropBefore(queuesToTrim.next(), log.start());
            }
        } catch (IOException failure) {
            LOG.error(
                    "deleting expired consume queue entries failed, retrying with the next segment deletion", failure);
        }
    }

    BackgroundJob job() {
        return job;
    }

    private void deleteDisplaced(Cutoff cutoff) {
        if (deleter.isEmpty()) {
            boolean needsSpace = settings.force() && percent > settings.forcePercent();
            displaced.deleteFirst(needsSpace ? Long.MAX_VALUE : cutoff.millis(), deleter);
        }
    }

    private void deleteFirst(Checkpoints checkpoints, Cutoff cutoff) throws IOException {
        boolean hasTime = retired.size() < MAX_RETIRED && deleter.isEmpty();
        Segment first = removed == null && hasTime ? removeFirstIfDue(checkpoints, cutoff) : removed;
        removed = first;
        if (first != null) {
            moveOut(first);
            removed = null;
            retired.add(first);
            queuesToTrim = queues.names().iterator();
            deleteIndexFiles();
        }
    }

    private void deleteIndexFiles() {
        try {
            keys.removeBefore(log.start(), this::deleted, deleter);
        } catch (IOException failure) {
            LOG.error("deleting an expired key index file failed, retrying with the next segment deletion", failure);
        }
    }

    /** Removes the first segment from the log if it is due for deletion. */
    private @Nullable Segment removeFirstIfDue(Checkpoints checkpoints, Cutoff cutoff) throws IOException {
        Segment[] segments = log.segments();
        if (segments.length < 2) {
            requested = false;
            return null;
        }
        boolean expired = cutoff.covers(segments[0].end(), newestMillis(segments));
        boolean due = requested
                || percent > settings.cleanPercent()
                || settings.deleteHours().contains(hour());
        String reason = expired && due && (isTiered() || !waiting.areIn(segments[0]))
                ? "retention time expired"
                : isForced(segments) ? "the disk is " + percent + " % full" : "";
        if (reason.isEmpty() && exceedsLocalBytes(segments)) {
            reason = "tiered storage has it, and the log exceeds tieredLocalBytes";
        }
        if (reason.isEmpty()) {
            requested &= expired;
            return null;
        }
        long keepFrom = pins.stream().mapToLong(LongSupplier::getAsLong).reduce(log.confirmed(), Math::min);
        Segment first = segments[0].end() <= keepFrom && mayDelete(segments[0], checkpoints)
                ? log.removeFirst(log.confirmed())
                : null;
        if (first == null) {
            return null;
        }
        LOG.info("segment deleted file=[{}] why=[{}]", first.file(), reason);
        return first;
    }

    /** Whether the queues no longer need a segment. A queue that cannot be written must not fill the disk, though. */
    private boolean mayDelete(Segment segment, Checkpoints checkpoints) {
        boolean isCovered = checkpoints.tryAdvancePast(segment.end());
        if (!isCovered && !full && !warnedUncovered) {
            LOG.warn(
                    "expired messages are kept until a checkpoint covers them or the disk is full; if"
                            + " consume queue errors are logged, restart the broker to rebuild the queue"
                            + " file=[{}]",
                    segment.file());
        }
        warnedUncovered = !isCovered;
        return isCovered || full;
    }

    /**
     * Durably moves a file out of the log directory, so that no crash leaves it there while it shrinks. Safe to call
     * again after a failure.
     */
    private void moveOut(Segment segment) throws IOException {
        try {
            segment.rename(deleted(segment.start()));
        } catch (IOException onOtherDisk) {
            // The file is open, so it can be read and truncated without a name.
            LOG.debug("segment not moved before it is deleted file=[{}]", segment.file(), onOtherDisk);
            Files.deleteIfExists(segment.file());
        }
        FileOps.system().syncFolder(store.commitLog());
    }

    /** The path of a file until all its space is freed. */
    private Path deleted(long number) {
        return store.root().resolve(DELETED + Segment.name(number));
    }

    /** Whether to delete messages before they expire. That happens only if the log is what fills the disk. */
    private boolean isForced(Segment[] segments) {
        DiskSpace.Use now = use;
        return (settings.force() || isTiered())
                && now != null
                && retired.isEmpty()
                && displaced.isEmpty()
                && deleter.refused() < MAX_FAILED_DELETIONS
                && now.percent() > settings.forcePercent()
                && deletionHelps(now, segments);
    }

    private boolean deletionHelps(DiskSpace.Use now, Segment[] segments) {
        return now.percentWithout((long) segments.length * log.segmentBytes()) <= settings.forcePercent();
    }

    /** Thread-safe. */
    long lastSegmentStart() {
        Segment[] segments = log.segments();
        return segments.length == 0 ? 0 : segments[segments.length - 1].start();
    }

    /** The end of the log's oldest quarter while forced deletion is near, or 0. With a tier, it loses nothing. Thread-safe. */
    long soonDeletedForSpace() {
        DiskSpace.Use now = use;
        Segment[] segments = log.segments();
        boolean isNear = settings.force()
                && !isTiered()
                && now != null
                && segments.length > 1
                && now.percent() > settings.forcePercent() - NOTICE_PERCENT
                && deletionHelps(now, segments);
        return isNear ? segments[(segments.length - 1) / 4].end() : 0;
    }

    /** The store time of the first segment's last message, or slightly later. The clock may have gone back since. */
    private long newestMillis(Segment[] segments) throws IOException {
        if (segments[1].start() >= log.end()) {
            // Reading unwritten space would make the kernel fill the page cache with zeros, megabytes ahead of the
            // writer.
            return Files.getLastModifiedTime(segments[0].file()).toMillis();
        }
        Age known = age;
        if (known == null || known.segment != segments[0]) {
            long next = storeMillis(segments[1]);
            long newest = next < 0
                    ? Files.getLastModifiedTime(segments[0].file()).toMillis()
                    : Math.max(storeMillis(segments[0]), next);
            known = new Age(segments[0], newest);
            age = known;
        }
        return known.newestMillis;
    }

    /** Store time of a segment's first message; -1 when there is none, or the disk cannot read it. */
    private static long storeMillis(Segment segment) throws IOException {
        boolean isReadable = CommitLog.load(segment, segment.start());
        MessageRecord first = isReadable ? CommitLog.recordAt(segment, segment.start()) : null;
        return first == null ? -1 : first.storeMillis();
    }

    private int hour() {
        return Instant.ofEpochMilli(clock.wallMillis())
                .atZone(ZoneId.systemDefault())
                .getHour();
    }

    private void reclaim() {
        for (Segment segment : List.copyOf(retired)) {
            if (segment.isFree()) {
                retired.remove(segment);
                deleter.add(segment.file(), segment::shrink);
            }
        }
        if (deleter.reclaim()) {
            checkDiskUsage();
        }
    }
}
