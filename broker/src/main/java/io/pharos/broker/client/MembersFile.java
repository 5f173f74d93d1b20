package io.pharos.broker.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.store.QueueName;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who was there when the broker ended, so that a restart does not look like the end of all consumers. Losing it costs what a
 * restart costs without it, and so does leaving members out that say too much. Blocks on the disk. Thread-safe.
 *
 * <pre>
 * wall clock, milliseconds                              first line
 * heartbeat in JSON, one group TAB topic TAB queue ...  a line for each member
 * </pre>
 */
public final class MembersFile {
    private static final Logger LOG = LoggerFactory.getLogger(MembersFile.class);

    /** After a longer stop the consumers have shared out the queues without this broker. */
    private static final Duration VALID = Duration.ofMinutes(5);

    /** How old a note may be that still holds. */
    private static final Duration FRESH = Duration.ofMinutes(1);

    /** What clients say may take up a third of the heap, and three times as much in JSON. */
    private static final int MOST_BYTES = 8 << 20;

    /** On the heap; a consumer of 300 topics has less. */
    private static final int MOST_BYTES_OF_A_MEMBER = 256 << 10;

    private static final byte[] NO_LINE = {};

    private final GenerationalFile file;
    private final Clock clock;

    // Guarded by this.
    private List<Away> noted = List.of();
    private long notedNanos;
    private boolean isLast;
    private boolean isAnyLeftOut;

    /** Reads and writes nothing yet. */
    public MembersFile(Path path, FileOps files, Clock clock) {
        file = GenerationalFile.sealed(path, 2, files);
        this.clock = clock;
    }

    /** Notes who is there, when that has changed or the last note is old: after a crash nobody else can say it. */
    public synchronized void note(Supplier<List<Away>> members) {
        if (isLast) {
            return;
        }
        List<Away> now = members.get();
        if (!now.equals(noted) || clock.monotonicNanos() - notedNanos >= FRESH.toNanos()) {
            save(now);
        }
    }

    /** Notes who is there for the last time: whoever leaves from now on does so because the broker stops. */
    public synchronized void noteLast(List<Away> members) {
        isLast = true;
        save(members);
    }

    private void save(List<Away> members) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        text.writeBytes(Long.toString(clock.wallMillis()).getBytes(UTF_8));
        int leftOut = 0;
        for (Away away : members) {
            byte[] line = text.size() < MOST_BYTES ? line(away) : NO_LINE;
            text.writeBytes(line);
            leftOut += line.length == 0 ? 1 : 0;
        }
        if (leftOut > 0 && !isAnyLeftOut) {
            LOG.warn(
                    "consumers not persisted for the next startup: their subscriptions are too large members=[{}]",
                    leftOut);
        }
        isAnyLeftOut = leftOut > 0;
        try {
            file.write(text.toByteArray());
            noted = members;
            notedNanos = clock.monotonicNanos();
        } catch (IOException failure) {
            LOG.warn(
                    "persisting consumers for the next startup failed file=[{}] reason=[{}]",
                    file.path(),
                    failure.toString());
        }
    }

    /** The line of a member, from the end of the one before it on; nothing for one that says too much. */
    private static byte[] line(Away away) {
        Membership membership = away.membership();
        HeartBeatBody beat = new HeartBeatBody(
                away.clientId(), new TreeSet<>(), new TreeMap<>(Map.of(membership.group(), membership)), 0, false);
        if (Remembered.sizeOf(beat) > MOST_BYTES_OF_A_MEMBER) {
            return NO_LINE;
        }
        StringBuilder line = new StringBuilder("\n").append(new String(beat.encode(), UTF_8));
        away.queues()
                .forEach(queue ->
                        line.append('\t').append(queue.topic()).append('\t').append(queue.queueId()));
        return line.toString().getBytes(UTF_8);
    }

    /** Who was there a moment ago; empty after a longer stop, and when nobody knows. */
    public List<Away> load() {
        try {
            Optional<byte[]> content = file.load().content();
            return content.isPresent() ? read(new String(content.get(), UTF_8).split("\n", -1)) : List.of();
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
        if (age < 0 || age > VALID.toMillis()) {
            return List.of();
        }
        List<Away> members = new ArrayList<>();
        for (int i = 1; i < lines.length; i++) {
            String[] parts = lines[i].split("\t", -1);
            Set<QueueName> queues = new HashSet<>();
            for (int at = 1; at + 1 < parts.length; at += 2) {
                queues.add(new QueueName(parts[at], Integer.parseInt(parts[at + 1])));
            }
            HeartBeatBody beat = HeartBeatBody.decode(ByteBuffer.wrap(parts[0].getBytes(UTF_8)));
            beat.consumerGroups()
                    .values()
                    .forEach(membership -> members.add(new Away(beat.clientId(), membership, queues)));
        }
        return members;
    }
}
