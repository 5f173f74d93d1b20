package io.pharos.broker.client.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.base.Scheduler;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.memory.TableLimit;
import io.pharos.protocol.frame.RequestFailed;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists the group members, so that a broker restart does not look like the loss of all consumers. If the file is
 * lost, or omits a member whose subscriptions are too large, the cost is that of a restart without the file. Blocks on
 * disk I/O. Thread-safe.
 *
 * <p>The first line is the wall-clock time in milliseconds. The further ones are {@link MemberLines}.
 */
final class MembersFile {
    private static final Logger LOG = LoggerFactory.getLogger(MembersFile.class);

    /** After a longer downtime, the consumers have rebalanced without this broker. */
    private static final Duration MAX_AGE = Duration.ofMinutes(5);

    /** The age at which the file is rewritten even if the members are unchanged. */
    private static final Duration REFRESH_PERIOD = Duration.ofMinutes(1);

    /** Consumers that stop together cost one write. */
    private static final Duration REMOVAL_DELAY = Duration.ofMillis(100);

    /** Measured on the heap. A consumer of 300 topics needs less. */
    private static final int MAX_BYTES_PER_MEMBER = 256 << 10;

    private static final int HEAP_PER_BYTE = 32;
    private static final int MAX_FILE_BYTES = 256 << 20;
    private static final byte[] NO_LINE = {};

    private final GenerationalFile file;
    private final Clock clock;

    /** The group and client id of the members that have unregistered, and may still be in the file. */
    private final Set<List<String>> unregistered = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean isRemovalScheduled = new AtomicBoolean();

    private volatile long maxBytes = MemberLines.MAX_BYTES;
    private volatile int savedBytes;

    // Guarded by this.
    private List<Away> saved = List.of();
    private long savedNanos;
    private boolean isLast;
    private boolean isAnyLeftOut;

    /** Does not access the file yet. */
    MembersFile(Path path, FileOps files, Clock clock) {
        file = GenerationalFile.sealed(path, 2, files);
        this.clock = clock;
    }

    /** Lets the file grow with the heap, and reports its use. */
    void limitBy(MemoryBudget budget) {
        maxBytes = Math.max(MemberLines.MAX_BYTES, Math.min(MAX_FILE_BYTES, budget.heapBytes() / HEAP_PER_BYTE));
        budget.report(new TableLimit(
                new TableLimit.Description(
                        "stored_members",
                        "bytes for the consumers that it remembers over a restart",
                        "raise PHAROS_HEAP; the groups of further consumers rebalance after a restart"),
                () -> maxBytes,
                () -> savedBytes));
    }

    /** Persists the members if they have changed or the file is old. After a crash, the file is the only record. */
    synchronized void note(Supplier<List<Away>> members) {
        if (isLast) {
            return;
        }
        List<Away> now = members.get();
        if (!now.equals(saved) || clock.monotonicNanos() - savedNanos >= REFRESH_PERIOD.toNanos()) {
            save(now);
        }
    }

    /** Persists the members for the last time. Members that disconnect later do so because the broker stops. */
    synchronized void noteLast(List<Away> members) {
        isLast = true;
        save(members);
    }

    /**
     * Removes a member that has unregistered soon, also after {@link #noteLast}. Does not block.
     *
     * @param disk may block
     */
    void remove(String group, String clientId, Scheduler disk) {
        unregistered.add(List.of(group, clientId));
        if (isRemovalScheduled.compareAndSet(false, true)) {
            Scheduler.Cancellation unused = disk.schedule(REMOVAL_DELAY, this::flush);
        }
    }

    /** Writes the pending removals. */
    synchronized void flush() {
        isRemovalScheduled.set(false);
        Set<List<String>> gone = Set.copyOf(unregistered);
        unregistered.removeAll(gone);
        List<Away> rest = saved.stream()
                .filter(member -> !gone.contains(List.of(member.membership().group(), member.clientId())))
                .toList();
        if (rest.size() < saved.size()) {
            save(rest);
        }
    }

    private void save(List<Away> members) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        text.writeBytes(Long.toString(clock.wallMillis()).getBytes(UTF_8));
        int leftOut = 0;
        for (Away member : members) {
            byte[] line = text.size() < maxBytes ? line(member) : NO_LINE;
            text.writeBytes(line);
            leftOut += line.length == 0 ? 1 : 0;
        }
        if (leftOut > 0 && !isAnyLeftOut) {
            LOG.warn(
                    "consumers not persisted for the next startup: their subscriptions are too large members=[{}]",
                    leftOut);
        }
        isAnyLeftOut = leftOut > 0;
        savedBytes = text.size();
        try {
            file.write(text.toByteArray());
            saved = members;
            savedNanos = clock.monotonicNanos();
        } catch (IOException failure) {
            LOG.warn(
                    "persisting consumers for the next startup failed file=[{}] reason=[{}]",
                    file.path(),
                    failure.toString());
        }
    }

    /** Encodes a member's line with a leading line break. Returns no bytes if the member is too large. */
    private static byte[] line(Away member) {
        return HeartbeatQuota.sizeOf(MemberLines.heartbeatOf(member)) > MAX_BYTES_PER_MEMBER
                ? NO_LINE
                : ("\n" + MemberLines.encode(member)).getBytes(UTF_8);
    }

    /**
     * Loads the members of the previous run. Returns none after a long downtime, or if the file is missing or
     * unreadable.
     */
    synchronized List<Away> load() {
        try {
            Optional<byte[]> content = file.load().content();
            saved = content.isPresent() ? read(new String(content.get(), UTF_8).split("\n", -1)) : List.of();
            savedNanos = clock.monotonicNanos() - REFRESH_PERIOD.toNanos();
            return saved;
        } catch (IOException | RequestFailed | NumberFormatException unreadable) {
            LOG.warn(
                    "restoring the consumers of the previous run failed file=[{}] reason=[{}]",
                    file.path(),
                    unreadable.toString());
            return List.of();
        }
    }

    private List<Away> read(String[] lines) {
        long age = clock.wallMillis() - Long.parseLong(lines[0]);
        if (age < 0 || age > MAX_AGE.toMillis()) {
            return List.of();
        }
        List<Away> members = new ArrayList<>();
        for (int i = 1; i < lines.length; i++) {
            members.addAll(MemberLines.decode(lines[i]));
        }
        return members;
    }
}
