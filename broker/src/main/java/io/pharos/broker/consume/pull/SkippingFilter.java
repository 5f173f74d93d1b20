package io.pharos.broker.consume.pull;

import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.TagFilter;
import io.pharos.store.queue.RecordFilter;
import java.util.function.LongPredicate;

/** A filter that also rejects the messages at some queue offsets. */
record SkippingFilter(TagFilter filter, LongPredicate isSkipped) implements TagFilter, RecordFilter {
    @Override
    public boolean matches(long tagsCode) {
        return filter.matches(tagsCode);
    }

    @Override
    public boolean accepts(MessageRecord record) {
        return !isSkipped.test(record.queueOffset())
                && (!(filter instanceof RecordFilter byRecord) || byRecord.accepts(record));
    }

    @Override
    public boolean isOutOfTime() {
        return filter instanceof RecordFilter byRecord && byRecord.isOutOfTime();
    }
}
