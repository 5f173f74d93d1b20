package io.pharos.store.log;

import io.pharos.protocol.message.SysFlag;
import java.nio.ByteBuffer;
import java.util.List;

/** Records that each have an encoder of their own. */
record EncoderList(List<RecordEncoder> records) implements PendingRecords {
    @Override
    public String topic() {
        return records.get(0).message().topic();
    }

    @Override
    public int queueId() {
        return records.get(0).message().queueId();
    }

    @Override
    public int count() {
        return records.size();
    }

    @Override
    public int size(int record) {
        return records.get(record).size();
    }

    @Override
    public int messages(int record) {
        return records.get(record).messages();
    }

    @Override
    public int unpackedBytes(int record) {
        return records.get(record).unpackedBytes();
    }

    @Override
    public boolean isOfBatchTopic() {
        return (records.get(0).message().sysFlag() & SysFlag.INNER_BATCH) != 0;
    }

    @Override
    public boolean isQueued(int record) {
        return records.get(record).isQueued();
    }

    @Override
    public long queueCode(int record, long storeMillis) {
        return records.get(record).queueCode().at(storeMillis);
    }

    @Override
    public void write(ByteBuffer target, int at, long queueOffset, long physicalOffset, long storeMillis) {
        int written = 0;
        int queued = 0;
        for (int i = 0; i < records.size(); i++) {
            RecordEncoder record = records.get(i);
            long offset = record.isQueued() ? queueOffset + queued : 0;
            queued += record.isQueued() ? record.messages() : 0;
            record.write(target, at + written, offset, physicalOffset + written, storeMillis);
            written += record.size();
        }
    }
}
