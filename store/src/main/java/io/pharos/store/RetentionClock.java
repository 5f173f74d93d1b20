package io.pharos.store;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.store.log.LogPosition;
import io.pharos.store.queue.Cutoff;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time by which messages expire. It advances with the monotonic clock, and follows a jump of the wall clock only after the
 * jump has lasted for the hold time. Thread-safe.
 *
 * <p>A clock that is behind writes store times that are too old. The file {@code clock-marks} has a line for each such part of the
 * log: its first offset, and the time by which its last record was really stored.
 *
 * <p>If the clock was behind, messages with too old a store time expire by the time at which they really arrived. The
 * file {@code clock-marks} keeps that time, and is not in a backup. If the clock was ahead, messages with a store time
 * in the future stay longer, and so may the later messages of their queue or log.
 */
final class RetentionClock {
    private static final Logger LOG = LoggerFactory.getLogger(RetentionClock.class);
    private static final long TOLERANCE_MILLIS = 60_000;
    /** A long downtime looks like a jump. Time synchronization gets this long to correct the clock after a boot. */
    private static final long STARTUP_HOLD_MILLIS = Duration.ofMinutes(15).toMillis();

    private static final int MAX_MARKS = 256;

    private final Path file;
    private final Clock clock;
    private final Supplier<LogPosition> log;
    private final NavigableMap<Long, Long> marks = new TreeMap<>();
    private boolean marksChanged;
    private long holdMillis;
    /** The trusted time minus the monotonic clock's. */
    private long difference;

    private boolean isStarting;
    private long jumpMillis;
    private long jumpedAt;
    /** The latest store time that was not in the future. */
    private long highestMillis;
    /** The log's end at the last check that found its store times plausible. */
    private long plausibleTo;

    private @Nullable Long behindSince;

    RetentionClock(Path root, Clock clock, Supplier<LogPosition> log) throws IOException {
        file = root.resolve("clock-marks");
        this.clock = clock;
        this.log = log;
        if (Files.exists(file)) {
            Matcher line = Pattern.compile("(\\d{1,18}) (\\d{1,18})\n")
                    .matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
            while (line.find()) {
                marks.put(Long.parseLong(line.group(1)), Long.parseLong(line.group(2)));
            }
        }
    }

    synchronized void holdJumps(Duration hold) {
        boolean wasOff = holdMillis == 0;
        holdMillis = hold.toMillis();
        if (wasOff || holdMillis == 0) {
            LogPosition end = log.get();
            long wall = clock.wallMillis();
            isStarting = end.storeMillis() > 0 && wall - end.storeMillis() > holdMillis;
            difference = (isStarting ? end.storeMillis() : Math.max(wall, end.storeMillis())) - monotonicMillis();
            highestMillis = end.storeMillis();
            plausibleTo = end.end();
            jumpMillis = 0;
        }
    }

    /** An operator has requested a deletion, so the time since the last record has really passed. */
    synchronized void endStartupHold() {
        if (isStarting) {
            follow(clock.wallMillis());
        }
    }

    synchronized long jumpMillis() {
        return isStarting ? 0 : jumpMillis;
    }

    synchronized Cutoff cutoff(long retentionMillis) {
        if (holdMillis == 0) {
            return new Cutoff(clock.wallMillis() - retentionMillis, Long.MAX_VALUE);
        }
        long millis = check() - retentionMillis;
        for (Map.Entry<Long, Long> mark : marks.entrySet()) {
            if (mark.getValue() >= millis) {
                return new Cutoff(millis, mark.getKey());
            }
        }
        return new Cutoff(millis, Long.MAX_VALUE);
    }

    /** Returns the earlier of the trusted time and the wall clock's. */
    private long check() {
        LogPosition end = log.get();
        long wall = clock.wallMillis();
        long monotonic = monotonicMillis();
        long jump = wall - monotonic - difference;
        if (Math.abs(jump) <= TOLERANCE_MILLIS) {
            follow(wall);
        } else if (Math.abs(jump - jumpMillis) > TOLERANCE_MILLIS || jumpMillis == 0) {
            jumpMillis = jump;
            jumpedAt = monotonic;
            if (isStarting) {
                LOG.info(
                        "the last record is old, so retention waits for the clock to be synchronized seconds=[{}]",
                        hold() / 1000);
            } else {
                LOG.warn(
                        "wall clock jumped, retention ignores that for now jumpSeconds=[{}] holdSeconds=[{}]",
                        jump / 1000,
                        hold() / 1000);
            }
        } else if (monotonic - jumpedAt >= hold()) {
            LOG.info("retention follows the wall clock again jumpSeconds=[{}]", jump / 1000);
            follow(wall);
        }
        long now = monotonic + difference;
        checkStoreTimes(end, now, monotonic);
        return Math.min(wall, now);
    }

    private long hold() {
        return isStarting ? Math.min(holdMillis, STARTUP_HOLD_MILLIS) : holdMillis;
    }

    private void follow(long wall) {
        difference = wall - monotonicMillis();
        isStarting = false;
        jumpMillis = 0;
        // Times in the future are from a clock that was ahead.
        highestMillis = Math.min(highestMillis, wall);
        for (Map.Entry<Long, Long> mark : marks.entrySet()) {
            if (mark.getValue() > wall + 2 * TOLERANCE_MILLIS) {
                mark.setValue(wall + TOLERANCE_MILLIS);
                marksChanged = true;
            }
        }
    }

    /** A slave sees its master's clock only in the store times. */
    private void checkStoreTimes(LogPosition end, long now, long monotonic) {
        boolean isBehind = jumpMillis < 0 || end.storeMillis() < highestMillis - TOLERANCE_MILLIS;
        // The clock may have been corrected just after the last records were stored.
        if ((isBehind || behindSince != null) && end.end() > plausibleTo && marks.getOrDefault(plausibleTo, 0L) < now) {
            marks.put(plausibleTo, now + TOLERANCE_MILLIS);
            marksChanged = true;
        }
        if (isBehind && behindSince == null) {
            behindSince = monotonic;
        } else if (!isBehind || (behindSince != null && monotonic - behindSince >= holdMillis)) {
            behindSince = null;
            plausibleTo = end.end();
            if (end.storeMillis() <= now + TOLERANCE_MILLIS) {
                highestMillis = isBehind ? end.storeMillis() : Math.max(highestMillis, end.storeMillis());
            }
        }
        if (marksChanged) {
            writeMarks();
        }
    }

    private void writeMarks() {
        while (marks.size() > MAX_MARKS) {
            long second = marks.higherKey(marks.firstKey());
            marks.merge(marks.firstKey(), marks.remove(second), Math::max);
        }
        StringBuilder text = new StringBuilder();
        marks.forEach((offset, millis) ->
                text.append(offset).append(' ').append(millis).append('\n'));
        Path next = file.resolveSibling("clock-marks.new");
        marksChanged = false;
        try {
            FileOps.system().writeAndSync(next, text.toString().getBytes(StandardCharsets.ISO_8859_1));
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException failure) {
            LOG.error(
                    "messages with a wrong store time may expire early after a restart; check the disk file=[{}]",
                    file,
                    failure);
        }
    }

    private long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos());
    }
}
