package io.pharos.store.log;

import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.RecordFormat;
import org.jspecify.annotations.Nullable;

/** Integrity checks of records in a segment. */
public final class RecordChecks {
    private RecordChecks() {}

    /** An intact record without NUL in its properties, which is how this store writes them; otherwise null. */
    public static @Nullable MessageRecord whole(Segment segment, long at) {
        MessageRecord record = intact(segment, at);
        return record != null && record.properties().indexOf('\0') < 0 ? record : null;
    }

    /** A record that is intact apart from its properties, which have no checksum; otherwise null. */
    public static @Nullable MessageRecord intact(Segment segment, long at) {
        MessageRecord record = CommitLog.recordAt(segment, at);
        return record != null && isIntact(record) ? record : null;
    }

    public static boolean isIntact(MessageRecord record) {
        String topic = record.topic();
        return record.queueOffset() >= 0
                && record.queueId() >= 0
                && record.bodyIsIntact()
                && !topic.isEmpty()
                && topic.indexOf('\0') < 0;
    }

    public static boolean isEndOfSegment(Segment segment, long at) {
        int index = segment.index(at);
        int left = segment.size() - index;
        return left < RecordFormat.BLANK_BYTES
                || (segment.map().getInt(index) == left
                        && segment.map().getInt(index + RecordFormat.MAGIC_AT) == RecordFormat.BLANK);
    }
}
