package io.pharos.broker.send.transaction;

import io.pharos.broker.core.message.TransactionFormat;
import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.EncodedComponent;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.core.statelog.SnapshotFormat;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.state.topic.Parking;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The discarded transactions that their producers can still decide, derived from the commit log. Each is one bit at the
 * queue offset of its half message, so a faulty producer cannot fill the heap. Thread-safe.
 */
final class DiscardedTransactions implements EncodedComponent {
    static final int FEATURE_LEVEL = 2;
    private static final SnapshotFormat FORMAT = SnapshotFormat.versioned("discarded transactions", 1);
    private static final int ROLLBACK = 1;
    private static final int BLOCK_BITS = 4_096;

    private final LongSupplier oldestHalf;
    private final NavigableMap<Long, BitSet> blocks = new TreeMap<>();

    /** The transactions whose late decision is being appended. Not stored. */
    private final Map<Long, OpenTransaction> deciding = new HashMap<>();

    /** {@code oldestHalf} is the queue offset of the oldest retained half message. */
    DiscardedTransactions(LongSupplier oldestHalf) {
        this.oldestHalf = oldestHalf;
    }

    @Override
    public String name() {
        return "discarded";
    }

    @Override
    public WayBack wayBack() {
        return WayBack.shared("Transactions", "Open ones are checked.");
    }

    @Override
    public int featureLevel() {
        return FEATURE_LEVEL;
    }

    @Override
    public synchronized boolean observe(MessageRecord record, String topic) {
        boolean isDiscard = topic.equals(TransactionFormat.DISCARD_TOPIC);
        if (!isDiscard && (blocks.isEmpty() || (record.sysFlag() & SysFlag.TRANSACTION) != SysFlag.COMMIT)) {
            return false;
        }
        long offset = originalOffset(record, -1);
        // A message from a client has prepared offset 0, and so has the decision on a log's first record.
        if (offset < 0 || record.preparedOffset() < 0 || (record.preparedOffset() == 0 && offset > 0)) {
            return false;
        }
        if (isDiscard) {
            blocks.computeIfAbsent(offset / BLOCK_BITS, block -> new BitSet()).set((int) (offset % BLOCK_BITS));
        } else {
            remove(offset);
        }
        return true;
    }

    /** The queue offset of the first half message, as recorded in a discarded message and its copies. */
    static long originalOffset(MessageRecord record, long otherwise) {
        return Parking.number(MessageProperties.get(record.properties(), HalfMessages.ORIGINAL_OFFSET), otherwise);
    }

    /** The state record that rolls a discarded transaction back. */
    static byte[] rollback(long queueOffset) {
        return new Encoder().int8(ROLLBACK).int64(queueOffset).toBytes();
    }

    @Override
    public synchronized void apply(ByteBuffer change, long offset) {
        Decoder in = new Decoder(change);
        in.kind("discarded transaction", ROLLBACK);
        remove(in.int64());
    }

    private void remove(long offset) {
        deciding.remove(offset);
        BitSet block = blocks.get(offset / BLOCK_BITS);
        if (block != null) {
            block.clear((int) (offset % BLOCK_BITS));
            if (block.isEmpty()) {
                blocks.remove(offset / BLOCK_BITS);
            }
        }
    }

    synchronized boolean isEmpty() {
        return blocks.isEmpty();
    }

    private boolean contains(long offset) {
        BitSet block = offset < 0 ? null : blocks.get(offset / BLOCK_BITS);
        return block != null && block.get((int) (offset % BLOCK_BITS));
    }

    /** Whether a discarded transaction is known to have a decision. */
    synchronized boolean isDecided(long offset) {
        return offset >= oldestHalf.getAsLong() && (!contains(offset) || deciding.containsKey(offset));
    }

    /** The object on which all late decisions of a transaction compete; null if it is not waiting for one. */
    synchronized @Nullable OpenTransaction reopen(Half half) {
        return contains(half.queueOffset())
                ? deciding.computeIfAbsent(half.queueOffset(), offset -> OpenTransaction.discarded(half))
                : null;
    }

    /** Drops the claims of an earlier mastership. */
    synchronized void releaseAll() {
        deciding.clear();
    }

    @Override
    public synchronized Snapshot snapshot() {
        if (!blocks.isEmpty()) {
            blocks.headMap(oldestHalf.getAsLong() / BLOCK_BITS).clear();
        }
        Map<Long, byte[]> copy = new TreeMap<>();
        blocks.forEach((number, block) -> copy.put(number, block.toByteArray()));
        return FORMAT.snapshot(out ->
                out.list(copy.entrySet(), block -> out.int64(block.getKey()).shortBytes(block.getValue())));
    }

    @Override
    public SnapshotFormat format() {
        return FORMAT;
    }

    @Override
    public synchronized void load(@Nullable Decoder in) {
        blocks.clear();
        deciding.clear();
        if (in != null) {
            for (int left = in.int32(); left > 0; left--) {
                blocks.put(in.int64(), BitSet.valueOf(in.shortBytes()));
            }
        }
    }
}
