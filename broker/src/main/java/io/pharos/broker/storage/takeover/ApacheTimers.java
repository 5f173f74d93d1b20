package io.pharos.broker.storage.takeover;

import static java.util.Objects.requireNonNull;

import io.pharos.base.FileOps;
import io.pharos.broker.core.message.TimerFormat;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.Settings;
import io.pharos.store.MessageStore;
import io.pharos.store.offline.OfflineStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The timer files of Apache RocketMQ. A timer is pending there if it has not entered the timer log, or its slot has not
 * been read. Source: its {@code TimerMessageStore} and {@code TimerCheckpoint}.
 */
public final class ApacheTimers {
    private static final String CHECKPOINT = "timercheck";
    private static final int CHECKPOINT_BYTES = 4_096;
    private static final int QUEUE_OFFSET_AT = 16;

    // Layout of a timer log entry.
    private static final int ENTRY_BYTES = 52;
    private static final int WRITE_TIME_AT = 16;
    private static final int DELAY_AT = 24;
    private static final int PHYSICAL_OFFSET_AT = 28;
    private static final int SIZE_AT = 36;

    private final Path root;
    private final boolean hasCheckpoint;

    /** The start of the first slot that has not been read. */
    private final long readMillis;

    private final long enqueued;

    /** Receives the position of a record; returns whether the scan continues. */
    @FunctionalInterface
    interface Visitor {
        boolean visit(long physicalOffset, int size) throws IOException;
    }

    ApacheTimers(Path root, long slotMillis) throws IOException {
        this.root = root;
        ByteBuffer checkpoint = new ApacheTables(root.resolve("config")).read(CHECKPOINT);
        hasCheckpoint = checkpoint.remaining() >= QUEUE_OFFSET_AT + Long.BYTES;
        // Apache RocketMQ adds whole slots to the time that it has found, and Pharos 1.4.0 has written one inside a
        // slot.
        readMillis = hasCheckpoint ? checkpoint.getLong(0) / slotMillis * slotMillis : 0;
        enqueued = hasCheckpoint ? checkpoint.getLong(QUEUE_OFFSET_AT) : 0;
    }

    /** The length of a slot of Apache RocketMQ's timer wheel under these settings. */
    public static long slotMillis(Settings config) {
        return positive(config, "timerPrecisionMs");
    }

    /** Apache RocketMQ keeps a timer's message in the commit log, and stores it anew this often. */
    public static Duration rollWindow(Settings config) {
        return Duration.ofMillis(slotMillis(config) * positive(config, "timerRollWindowSlot"));
    }

    /** Apache RocketMQ keeps the default of a key whose value is no number. */
    private static long positive(Settings config, String name) {
        ConfigKey<?> key = requireNonNull(config.catalog().find(name));
        String value = String.valueOf(config.get(key));
        return Long.parseLong(value.matches("0*[1-9][0-9]{0,8}") ? value : String.valueOf(key.defaultValue()));
    }

    /** The offset in the timer topic from which messages have not entered the timer log. */
    long enqueued() {
        return enqueued;
    }

    /** Visits the pending entries of the timer log. */
    void scanLog(Visitor visitor) throws IOException {
        OfflineStore.scanEntries(root.resolve("timerlog"), ENTRY_BYTES, 0, entry -> {
            boolean isPending = entry.getInt(0) == ENTRY_BYTES
                    && entry.getLong(WRITE_TIME_AT) + entry.getInt(DELAY_AT) >= readMillis;
            return !isPending || visitor.visit(entry.getLong(PHYSICAL_OFFSET_AT), entry.getInt(SIZE_AT));
        });
    }

    /** Visits the pending timers, and then the pending recalls. A record may be visited twice. */
    public static void replay(MessageStore store, long slotMillis, Consumer<MessageRecord> visitor) throws IOException {
        ApacheTimers files = new ApacheTimers(store.settings().root(), slotMillis);
        for (boolean recalls : List.of(false, true)) {
            Consumer<MessageRecord> selected = record -> {
                if (record.topic().equals(TimerFormat.APACHE_TOPIC)
                        && recalls == (MessageProperties.get(record.properties(), TimerFormat.APACHE_RECALL) != null)) {
                    visitor.accept(record);
                }
            };
            files.scanLog((physicalOffset, size) -> {
                store.recordAt(physicalOffset).ifPresent(selected);
                return true;
            });
            QueueScan rest = new QueueScan(store, TimerFormat.APACHE_TOPIC, files.enqueued);
            for (MessageRecord record = rest.next(); record != null; record = rest.next()) {
                selected.accept(record);
            }
        }
    }

    /** What Apache RocketMQ's files list as pending. */
    private static final class Pending {
        final Set<String> unacknowledged = new HashSet<>();
        boolean hasPops;
        boolean hasOthers;

        /** An acknowledgement follows its checkpoint. */
        void add(MessageRecord record) {
            if (!isPop(record)) {
                hasOthers = true;
                return;
            }
            hasPops = true;
            PopRecord pop = PopRecord.decode(record.body());
            if (PopRecord.isCheckpoint(record)) {
                pop.delivered().forEach(unacknowledged::add);
            } else {
                pop.acknowledged().forEach(unacknowledged::remove);
            }
        }
    }

    static boolean isPop(MessageRecord timer) {
        String topic = MessageProperties.get(timer.properties(), MessageProperties.REAL_TOPIC);
        return topic != null && topic.startsWith(PopRecord.REVIVE_PREFIX);
    }

    /** A checkpoint cannot leave out single timers, so those of pop messages get a position after it. */
    private static void appendPopsAgain(MessageStore store, long slotMillis) throws IOException {
        SortedMap<Long, MessageRecord> pops = new TreeMap<>();
        replay(store, slotMillis, record -> {
            if (isPop(record)) {
                pops.put(record.physicalOffset(), record.copy());
            }
        });
        for (MessageRecord record : pops.values()) {
            var unused = store.append(record.toMessage(), false);
        }
    }

    /**
     * Records that Apache RocketMQ's timers are finished, so that it does not deliver them again. Only the pop messages
     * that a forced takeover has left to it stay pending.
     */
    public static void retire(MessageStore store, long slotMillis, long nowMillis) throws IOException {
        Path root = store.settings().root();
        long end = store.maxOffset(TimerFormat.APACHE_TOPIC, 0);
        if (end == 0) {
            return;
        }
        // A slave's copy has no checkpoint, and a migration has waited for its pop messages or given them up.
        if (new ApacheTimers(root, slotMillis).hasCheckpoint) {
            Pending pending = new Pending();
            replay(store, slotMillis, pending::add);
            if (pending.hasPops && !pending.hasOthers) {
                return;
            }
            if (!pending.unacknowledged.isEmpty()) {
                appendPopsAgain(store, slotMillis);
            }
        }
        // The deliveries must be durable first.
        store.log().flush();
        FileOps files = FileOps.system();
        for (Path file : files.list(root)) {
            // With timerWheelSnapshotFlush, the name ends in a number.
            if (file.getFileName().toString().matches("timerwheel(\\.\\d+)?")) {
                files.delete(file);
            }
        }
        for (Path segment : files.list(root.resolve("timerlog"))) {
            files.delete(segment);
        }
        Path config = root.resolve("config");
        files.delete(config.resolve("timermetrics"));
        files.delete(config.resolve("timermetrics.bak"));
        Path next = config.resolve(CHECKPOINT + ".tmp");
        files.writeAndSync(
                next,
                ByteBuffer.allocate(CHECKPOINT_BYTES)
                        .putLong(nowMillis / slotMillis * slotMillis)
                        .putLong(0)
                        .putLong(end)
                        .putLong(end)
                        .array());
        files.rename(next, config.resolve(CHECKPOINT));
    }
}
