package io.pharos.store.batch;

import io.pharos.store.index.BatchKeys;
import io.pharos.store.log.RecordEncoder;
import java.nio.ByteBuffer;

/**
 * A {@link PlainBatch} as one record of a batch topic.
 *
 * @param hashes of its members' keys, each once
 */
@SuppressWarnings("ArrayRecordComponent")
record PackedBatch(RecordEncoder encoder, int[] hashes) implements KeyedRecords {
    @Override
    public BatchKeys keysAt(long physicalOffset, long storeMillis) {
        return new BatchKeys(
                physicalOffset, storeMillis, new int[] {encoder.size()}, new int[] {hashes.length}, hashes);
    }

    @Override
    public String topic() {
        return encoder.message().topic();
    }

    @Override
    public int queueId() {
        return encoder.message().queueId();
    }

    @Override
    public int count() {
        return 1;
    }

    @Override
    public int size(int record) {
        return encoder.size();
    }

    @Override
    public int messages(int record) {
        return encoder.messages();
    }

    @Override
    public int unpackedBytes(int record) {
        return encoder.unpackedBytes();
    }

    @Override
    public boolean isOfBatchTopic() {
        return true;
    }

    @Override
    public boolean isQueued(int record) {
        return true;
    }

    @Override
    public long queueCode(int record, long storeMillis) {
        return encoder.queueCode().at(storeMillis);
    }

    @Override
    public void write(ByteBuffer target, int at, long queueOffset, long physicalOffset, long storeMillis) {
        encoder.write(target, at, queueOffset, physicalOffset, storeMillis);
    }
}
