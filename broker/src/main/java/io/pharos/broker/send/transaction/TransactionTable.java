package io.pharos.broker.send.transaction;

import io.pharos.broker.core.memory.OwnerCounts;
import io.pharos.broker.core.memory.Owners;
import io.pharos.broker.core.message.TransactionFormat;
import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.EncodedComponent;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.core.statelog.SnapshotFormat;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.state.topic.Parking;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import io.pharos.store.Appended;
import io.pharos.store.MessageStore;
import io.pharos.store.queue.QueueKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The open transactions, derived from the commit log. A half message opens one. The committed message, an op record or
 * the discarded copy ends it. Apache RocketMQ writes the same records, so its log gives the same table. Thread-safe.
 */
final class TransactionTable implements EncodedComponent {
    /** The kind of the record that counts checks. */
    private static final int CHECKED = 1;

    private static final SnapshotFormat FORMAT = SnapshotFormat.versioned("transactions", 1);

    /**
     * The same snapshot, in a group that may have {@link DiscardedTransactions}. A build without feature levels checks no
     * level, but refuses to start on this format.
     */
    private static final SnapshotFormat FORMAT_WITH_DISCARDED = SnapshotFormat.versioned("transactions", 2);

    static final int RETAINED_PER_TRANSACTION = 500;
    private static final int MAX_RECENT = 10_000;
    private static final int MAX_UNREPORTED = 500_000;

    private final MessageStore store;
    private final History history;
    private final NavigableMap<Long, OpenTransaction> byQueueOffset = new TreeMap<>();
    private final Map<Long, OpenTransaction> byPhysicalOffset = new HashMap<>();
    private final Map<Long, OpenTransaction> byFirstOffset = new HashMap<>();
    private final Map<String, OpenTransaction> byId = new HashMap<>();
    private final NameBytes nameBytes = new NameBytes();
    private final OwnerCounts byTopic = new OwnerCounts();
    private SnapshotFormat snapshotFormat = FORMAT;

    /** Queue offsets of ended transactions that no op record lists yet. Only Apache RocketMQ needs those records. */
    private final NavigableSet<Long> unreported = new TreeSet<>();

    /** By physical offset, the half messages that this master has stored and not applied yet. Not stored. */
    private final Map<Long, OpenTransaction> announced = new HashMap<>();

    /** Used to respond to repeated requests. Not stored. */
    private final Map<String, Ended> recent = new LinkedHashMap<>();

    private boolean isMaster;
    private long halfEnd;
    private long opEnd;
    private volatile int size;

    /** A recently ended transaction. */
    record Ended(Half half, Decision decision) {}

    /** Replays the half and op records that a store had before its first snapshot. */
    @FunctionalInterface
    interface History {
        void replay(Consumer<MessageRecord> visitor) throws IOException;
    }

    TransactionTable(MessageStore store, History history) {
        this.store = store;
        this.history = history;
        store.expiry().keepWaiting(this::firstWaiting);
    }

    @Override
    public String name() {
        return "transactions";
    }

    @Override
    public WayBack wayBack() {
        return WayBack.shared("Transactions", "Open ones are checked.");
    }

    @Override
    public synchronized void groupLevelChanged(int level) {
        snapshotFormat = level < DiscardedTransactions.FEATURE_LEVEL ? FORMAT : FORMAT_WITH_DISCARDED;
    }

    @Override
    public synchronized boolean observe(MessageRecord record, String topic) {
        if (topic.equals(TransactionFormat.HALF_TOPIC)) {
            open(record);
            return true;
        }
        if (topic.equals(TransactionFormat.OP_TOPIC)) {
            opEnd = record.queueOffset() + 1;
            for (long offset : HalfMessages.endedOffsets(record)) {
                OpenTransaction open = byQueueOffset.getOrDefault(offset, byFirstOffset.get(offset));
                if (open != null) {
                    end(open, Decision.ROLLBACK);
                }
                unreported.remove(offset);
            }
            return true;
        }
        boolean isCommit = (record.sysFlag() & SysFlag.TRANSACTION) == SysFlag.COMMIT && record.preparedOffset() >= 0;
        if (size == 0 || !(isCommit || topic.equals(TransactionFormat.DISCARD_TOPIC))) {
            return false;
        }
        return endBy(record, isCommit ? Decision.COMMIT : Decision.DISCARD);
    }

    /** Lets a producer end a transaction whose half message is stored but not applied yet. */
    synchronized void announce(Message half, Appended appended) {
        long offset = appended.queueOffset();
        if (isMaster && offset >= halfEnd) {
            Half.Position position = new Half.Position(appended.physicalOffset(0), offset, offset, opEnd);
            announced.put(
                    position.physicalOffset(),
                    new OpenTransaction(
                            Half.of(half.properties(), position, appended.storeMillis()),
                            new OpenTransaction.Checks(0, appended.storeMillis())));
        }
    }

    /** Announced half messages end with the mastership, because their records may be truncated. */
    synchronized void setMaster(boolean master) {
        isMaster = master;
        announced.clear();
    }

    private void open(MessageRecord record) {
        halfEnd = record.queueOffset() + 1;
        OpenTransaction known = announced.remove(record.physicalOffset());
        if (known != null) {
            add(known);
            return;
        }
        String properties = record.properties();
        int checks = (int) Parking.number(MessageProperties.get(properties, MessageProperties.CHECK_TIMES), 0);
        long first = Parking.number(MessageProperties.get(properties, HalfMessages.FIRST_OFFSET), record.queueOffset());
        OpenTransaction earlier = byId.get(MessageProperties.get(properties, MessageProperties.UNIQUE_KEY));
        // Apache RocketMQ appends a half message again for each check.
        if (earlier != null && (checks > 0 || first != record.queueOffset())) {
            first = earlier.half.position().firstQueueOffset();
            remove(earlier);
        }
        Half.Position position = new Half.Position(record.physicalOffset(), record.queueOffset(), first, opEnd);
        add(new OpenTransaction(
                Half.of(properties, position, record.storeMillis()),
                new OpenTransaction.Checks(checks, record.storeMillis())));
    }

    private boolean endBy(MessageRecord record, Decision decision) {
        String id = MessageProperties.get(record.properties(), MessageProperties.UNIQUE_KEY);
        OpenTransaction open = find(record.preparedOffset(), id);
        if (decision == Decision.DISCARD && record.preparedOffset() == 0) {
            open = byId.get(id);
        }
        // The id matters: a retried copy of another committed message has prepared offset 0, which is a valid offset.
        if (open == null || (id != null && !id.equals(open.half.id()))) {
            return false;
        }
        end(open, decision);
        unreported.add(open.half.queueOffset());
        if (unreported.size() > MAX_UNREPORTED) {
            unreported.pollFirst();
        }
        return true;
    }

    private void add(OpenTransaction open) {
        byQueueOffset.put(open.half.queueOffset(), open);
        byPhysicalOffset.put(open.half.physicalOffset(), open);
        if (open.half.isReappended()) {
            byFirstOffset.put(open.half.position().firstQueueOffset(), open);
        }
        byId.put(open.half.id(), open);
        nameBytes.add(open.half);
        byTopic.add(open.half.topic(), 1);
        size = byQueueOffset.size();
    }

    private void remove(OpenTransaction open) {
        byQueueOffset.remove(open.half.queueOffset());
        byPhysicalOffset.remove(open.half.physicalOffset());
        byFirstOffset.remove(open.half.position().firstQueueOffset(), open);
        byId.remove(open.half.id(), open);
        nameBytes.remove(open.half);
        byTopic.add(open.half.topic(), -1);
        size = byQueueOffset.size();
    }

    private void end(OpenTransaction open, Decision decision) {
        remove(open);
        remember(open.half, decision);
    }

    /** Keeps a decision for requests that repeat it. */
    synchronized void remember(Half half, Decision decision) {
        recent.put(half.id(), new Ended(half, decision));
        if (recent.size() > MAX_RECENT) {
            recent.remove(recent.keySet().iterator().next());
        }
    }

    /** The state record that counts one check for each transaction. */
    static byte[] checked(List<OpenTransaction> asked, long nowMillis) {
        Encoder out = new Encoder().int8(CHECKED).int64(nowMillis);
        asked.forEach(open -> out.int64(open.half.queueOffset()));
        return out.toBytes();
    }

    @Override
    public synchronized void apply(ByteBuffer change, long offset) {
        Decoder in = new Decoder(change);
        in.kind("transaction", CHECKED);
        long checkedMillis = in.int64();
        while (in.hasMore()) {
            OpenTransaction open = byQueueOffset.get(in.int64());
            if (open != null) {
                open.checks = new OpenTransaction.Checks(open.checks.count() + 1, checkedMillis);
            }
        }
    }

    @Override
    public synchronized boolean topicDeleted(String topic, long offset) {
        List<OpenTransaction> obsolete = select(open -> open.half.topic().equals(topic), 0, Integer.MAX_VALUE);
        for (OpenTransaction open : obsolete) {
            end(open, Decision.ROLLBACK);
            unreported.add(open.half.queueOffset());
        }
        return !obsolete.isEmpty();
    }

    /** The transaction of a half message, or of its latest copy. */
    synchronized @Nullable OpenTransaction find(long physicalOffset, @Nullable String id) {
        OpenTransaction open = byPhysicalOffset.getOrDefault(physicalOffset, announced.get(physicalOffset));
        if (open != null) {
            return open;
        }
        OpenTransaction named = byId.get(id);
        return named != null && named.half.isReappended() ? named : null;
    }

    /** The latest open transaction with an id. */
    synchronized @Nullable OpenTransaction find(String id) {
        OpenTransaction latest = byId.get(id);
        if (latest != null || byId.size() == size) {
            return latest;
        }
        // A repeated send has opened two transactions with one id.
        return select(open -> open.half.id().equals(id), 0, 1).stream()
                .findFirst()
                .orElse(null);
    }

    synchronized @Nullable Ended ended(String id) {
        return recent.get(id);
    }

    /** Matching transactions from a queue offset on, oldest first. */
    synchronized List<OpenTransaction> select(Predicate<OpenTransaction> filter, long from, int max) {
        List<OpenTransaction> selected = new ArrayList<>();
        for (OpenTransaction open : byQueueOffset.tailMap(from, true).values()) {
            if (selected.size() == max) {
                break;
            }
            if (filter.test(open)) {
                selected.add(open);
            }
        }
        return selected;
    }

    synchronized List<Long> unreported(long from, int max) {
        return unreported.tailSet(from, true).stream().limit(max).toList();
    }

    /** The offsets in the half and op topics from which a scan finds all open transactions. */
    synchronized Map<String, Long> resumeOffsets() {
        Map.Entry<Long, OpenTransaction> oldest = byQueueOffset.firstEntry();
        return Map.of(
                TransactionFormat.HALF_TOPIC, oldest == null ? halfEnd : oldest.getKey(),
                TransactionFormat.OP_TOPIC,
                        oldest == null
                                ? opEnd
                                : oldest.getValue().half.position().opOffset());
    }

    /** The offset of the oldest half message without a decision; empty if there is none. */
    private synchronized Map<QueueKey, Long> firstWaiting() {
        return byQueueOffset.isEmpty()
                ? Map.of()
                : Map.of(new QueueKey(TransactionFormat.HALF_TOPIC, 0), byQueueOffset.firstKey());
    }

    /** The number of open transactions. */
    synchronized int size() {
        return size + announced.size();
    }

    /** The estimated heap that the ids, groups and topics of open transactions use. */
    synchronized long nameBytes() {
        return nameBytes.total();
    }

    Owners byTopic() {
        return byTopic;
    }

    Owners nameBytesByTopic() {
        return nameBytes.byTopic;
    }

    /** An estimate of the table's heap. Takes no lock. */
    long retainedBytes() {
        return (long) size * RETAINED_PER_TRANSACTION + nameBytes.total();
    }

    /** The number of open transactions by real topic. */
    synchronized Map<String, Long> countByTopic() {
        return byQueueOffset.values().stream()
                .collect(Collectors.groupingBy(open -> open.half.topic(), Collectors.counting()));
    }

    @Override
    public synchronized Snapshot snapshot() {
        List<OpenTransaction> all = byQueueOffset.values().stream()
                .map(open -> new OpenTransaction(open.half, open.checks))
                .toList();
        long[] ended = unreported.stream().mapToLong(Long::longValue).toArray();
        long halves = halfEnd;
        long ops = opEnd;
        return snapshotFormat.snapshot(out -> {
            out.int64(halves);
            out.int64(ops);
            out.int32(all.size());
            for (OpenTransaction open : all) {
                open.half.write(out);
                out.int32(open.checks.count());
                out.int64(open.checks.lastMillis());
            }
            out.int32(ended.length);
            for (long offset : ended) {
                out.int64(offset);
            }
        });
    }

    @Override
    public SnapshotFormat format() {
        return FORMAT_WITH_DISCARDED;
    }

    @Override
    public synchronized void load(@Nullable Decoder in) throws IOException {
        clear();
        if (in == null) {
            replayHistory();
        } else {
            read(in);
        }
    }

    private void replayHistory() throws IOException {
        opEnd = 0;
        history.replay(record -> observe(record, record.topic()));
        halfEnd = store.maxOffset(TransactionFormat.HALF_TOPIC, 0);
        opEnd = store.maxOffset(TransactionFormat.OP_TOPIC, 0);
    }

    private void clear() {
        List.copyOf(byQueueOffset.values()).forEach(this::remove);
        unreported.clear();
        recent.clear();
        announced.clear();
    }

    private void read(Decoder in) {
        halfEnd = in.int64();
        opEnd = in.int64();
        for (int left = in.int32(); left > 0; left--) {
            add(new OpenTransaction(Half.read(in), new OpenTransaction.Checks(in.int32(), in.int64())));
        }
        for (int left = in.int32(); left > 0; left--) {
            unreported.add(in.int64());
        }
    }
}
