package io.pharos.store;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.internal.file.DiskSpace;
import io.pharos.store.internal.file.FileDeleter;
import io.pharos.store.internal.index.KeyIndex;
import io.pharos.store.internal.log.CommitLog;
import io.pharos.store.internal.log.Segment;
import io.pharos.store.internal.queue.Cutoff;
import io.pharos.store.internal.queue.QueueKey;
import io.pharos.store.internal.queue.Queues;
import io.pharos.store.internal.queue.TopicExpiry;
import io.pharos.store.internal.recovery.StoreLoader;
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
 * Deletes old messages, and watches how full the disk is. Confined to the thread that writes the queues, but for {@link
 * #change}, {@link #deleteExpired} and {@link #diskPercent}.
 *
 * <p>A segment that goes is nobody's to find at once; its file leaves the log's folder, so that a crash does not leave half
 * of it there, and gives its space back in steps once the last reader has let go of it: a disk that has to free a gigabyte
 * at once keeps everybody waiting.
 */
final class Retention {
    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);
    private static final int QUEUES_PER_STEP = 500;

    /** Segments that readers may hold back before no further one is deleted. */
    private static final int MOST_LEAVING = 8;

    /** Files that the disk may refuse to free until messages do not go before their time any more: it would not help. */
    private static final int MOST_REFUSED = 3;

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

    /** Segments that are nobody's to find, and that somebody may still read. */
    private final List<Segment> leaving = new ArrayList<>();

    /** A segment that is nobody's to find, and whose file may still be in the log's folder. */
    private @Nullable Segment removed;

    /** Files whose space is not given back yet. */
    private final FileDeleter remains = new FileDeleter();

    /** Queues that may have files of messages that are gone. */
    private Iterator<QueueKey> followers = Collections.emptyIterator();

    /** Of the first segment, once there is one behind it: a disk may take seconds to say that it cannot read. */
    private @Nullable Age age;

    private final DisplacedSegments displaced;

    private volatile DiskSpace.@Nullable Use use;

    /** Store time of the log's first record, if the log starts after offset 0; otherwise negative. */
    private volatile long firstMillis = -1;

    /** The log start that {@link #firstMillis} was read for. */
    private long firstMillisAt;

    private boolean full;

    /** Whether it was said that messages stay because no checkpoint is behind them. */
    private boolean held;

    /** Whether it was said that the first segment does not go. */
    private boolean failing;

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
    private record Age(Segment segment, long youngestMillis) {}

    /** Frees what a process that ended meanwhile had begun to delete. */
    static void deleteRest(Path root) throws IOException {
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

    /** Goes by other settings from the next look on. */
    void change(RetentionSettings next) {
        settings = next;
    }

    /** Deletes what is older than it has to be, whatever the hour. */
    void deleteExpired() {
        time.endStartupHold();
        newRequest.set(true);
    }

    /** Keeps everything from the supplied offset on. */
    void pin(LongSupplier offset) {
        pins.add(offset);
    }

    /** As {@link io.pharos.store.internal.tier.LocalTier#attach}. */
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
        return keepMillis == 0 || youngestMillis(segments) <= clock.wallMillis() - keepMillis;
    }

    private boolean isTiered() {
        return uploadedTo.getAsLong() != Long.MAX_VALUE;
    }

    /** How full the fuller of the disks is, in percent; -1 when that is not known. */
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

    /** Whether records before the log's start may be unexpired, and are in no second tier. Thread-safe. */
    boolean lacksUnexpired() {
        return log.start() > (isTiered() ? uploadedTo.getAsLong() : 0) && firstMillis > expiredBeforeMillis();
    }

    /** Whether the log's newest record has expired, or a second tier keeps the group's old records. Thread-safe. */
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

    /** Looks how full the disks are, and refuses what would not fit. */
    void look() {
        try {
            readFirstMillis();
            DiskSpace.Use ofLog = disk.of(store.commitLog());
            use = ofLog;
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
        boolean was = full;
        full = percent > (was ? settings.forcePercent() : settings.fullPercent());
        if (full) {
            writer.refuse(new StoreRefused(
                    StoreRefused.Reason.UNAVAILABLE,
                    "the disk of " + store.root() + " is " + percent + " % full and sends are rejected above "
                            + settings.fullPercent() + " %; " + remedy() + "; at "
                            + settings.forcePercent() + " % sends resume automatically"));
        } else {
            writer.refuse(null);
        }
        if (full != was) {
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
     * Does a small part of what there is to delete.
     *
     * @param checkpoints vouch for the queues of what goes: a start after a crash could not build them again
     */
    void step(Checkpoints checkpoints) {
        // First, so that a cutoff from before a request cannot end that request.
        requested |= newRequest.getAndSet(false);
        try {
            Cutoff cutoff = time.cutoff(keepMillis());
            deleteDisplaced(cutoff);
            takeFirst(checkpoints, cutoff);
            readFirstMillis();
            failing = false;
        } catch (IOException failure) {
            // No other goes before it: the log's folder would have a gap.
            if (!failing) {
                LOG.error("deleting expired messages failed, retrying", failure);
            }
            failing = true;
        }
        reclaim();
        try {
            for (int i = 0; i < QUEUES_PER_STEP && followers.hasNext(); i++) {
                queues.dropBefore(followers.next(), log.start());
            }
        } catch (IOException failure) {
            LOG.error(
                    "deleting expired consume queue entries failed, retrying with the next segment deletion", failure);
        }
    }

    private void deleteDisplaced(Cutoff cutoff) {
        if (remains.isEmpty()) {
            boolean needsSpace = settings.force() && percent > settings.forcePercent();
            displaced.deleteFirst(needsSpace ? Long.MAX_VALUE : cutoff.millis(), remains);
        }
    }

    private void takeFirst(Checkpoints checkpoints, Cutoff cutoff) throws IOException {
        boolean hasTime = leaving.size() < MOST_LEAVING && remains.isEmpty();
        Segment first = removed == null && hasTime ? takeNext(checkpoints, cutoff) : removed;
        removed = first;
        if (first != null) {
            takeAway(first);
            removed = null;
            leaving.add(first);
            followers = queues.names().iterator();
            takeKeys();
        }
    }

    private void takeKeys() {
        try {
            keys.takeBefore(log.start(), this::deleted, remains);
        } catch (IOException failure) {
            LOG.error("deleting an expired key index file failed, retrying with the next segment deletion", failure);
        }
    }

    /** Takes the first segment out of the log when its time has come. */
    private @Nullable Segment takeNext(Checkpoints checkpoints, Cutoff cutoff) throws IOException {
        Segment[] segments = log.segments();
        if (segments.length < 2) {
            requested = false;
            return null;
        }
        boolean expired = cutoff.covers(segments[0].end(), youngestMillis(segments));
        boolean due = requested
                || percent > settings.cleanPercent()
                || settings.deleteHours().contains(hour());
        String why = expired && due && (isTiered() || !waiting.areIn(segments[0]))
                ? "retention time expired"
                : isForced(segments) ? "the disk is " + percent + " % full" : "";
        if (why.isEmpty() && exceedsLocalBytes(segments)) {
            why = "the second tier has it, and the log exceeds tieredLocalBytes";
        }
        if (why.isEmpty()) {
            requested &= expired;
            return null;
        }
        long keepFrom = pins.stream().mapToLong(LongSupplier::getAsLong).reduce(log.confirmed(), Math::min);
        Segment first = segments[0].end() <= keepFrom && mayGo(segments[0], checkpoints)
                ? log.removeFirst(log.confirmed())
                : null;
        if (first == null) {
            return null;
        }
        LOG.info("segment deleted file=[{}] why=[{}]", first.file(), why);
        return first;
    }

    /** Whether the queues need a segment no more; but a queue that the disk does not take must not fill it up. */
    private boolean mayGo(Segment segment, Checkpoints checkpoints) {
        boolean isVouchedFor = checkpoints.isBehind(segment.end());
        if (!isVouchedFor && !full && !held) {
            LOG.warn(
                    "expired messages are kept until a checkpoint covers them or the disk is full; if"
                            + " consume queue errors are logged, restart the broker to rebuild the queue"
                            + " file=[{}]",
                    segment.file());
        }
        held = !isVouchedFor;
        return isVouchedFor || full;
    }

    /**
     * Takes a file out of the log's folder for good: no crash may leave it there when it gives its space back. Safe to call
     * again after a failure.
     */
    private void takeAway(Segment segment) throws IOException {
        try {
            segment.rename(deleted(segment.start()));
        } catch (IOException onOtherDisk) {
            // It is open and needs no name to be read, and to shrink.
            LOG.debug("segment not moved before it is deleted file=[{}]", segment.file(), onOtherDisk);
            Files.deleteIfExists(segment.file());
        }
        FileOps.system().syncFolder(store.commitLog());
    }

    /** Where a file is until all its space is given back. */
    private Path deleted(long number) {
        return store.root().resolve(DELETED + Segment.name(number));
    }

    /** Whether messages go before their time: only when what fills the disk is theirs. */
    private boolean isForced(Segment[] segments) {
        DiskSpace.Use now = use;
        return (settings.force() || isTiered())
                && now != null
                && leaving.isEmpty()
                && displaced.isEmpty()
                && remains.refused() < MOST_REFUSED
                && now.percent() > settings.forcePercent()
                && now.percentWithout((long) segments.length * log.segmentBytes()) <= settings.forcePercent();
    }

    /** When the last message of the first segment was stored, or a little later; by a clock that may have gone back since. */
    private long youngestMillis(Segment[] segments) throws IOException {
        if (segments[1].start() >= log.end()) {
            // Reading what was never written makes the system fill memory with zeros, MiB ahead of the writer.
            return Files.getLastModifiedTime(segments[0].file()).toMillis();
        }
        Age known = age;
        if (known == null || known.segment != segments[0]) {
            long next = storeMillis(segments[1]);
            long youngest = next < 0
                    ? Files.getLastModifiedTime(segments[0].file()).toMillis()
                    : Math.max(storeMillis(segments[0]), next);
            known = new Age(segments[0], youngest);
            age = known;
        }
        return known.youngestMillis;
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
        for (Segment segment : List.copyOf(leaving)) {
            if (segment.isFree()) {
                leaving.remove(segment);
                remains.add(segment.file(), segment::shrink);
            }
        }
        if (remains.reclaim()) {
            look();
        }
    }
}
