package io.pharos.broker.consume.retry;

import io.pharos.broker.core.queue.LocalQueues;
import io.pharos.broker.core.queue.QueueRead;
import io.pharos.broker.core.queue.QueueSource;
import io.pharos.broker.core.queue.ReadResult;
import io.pharos.broker.storage.store.MessageLookup;
import io.pharos.broker.storage.store.RetryOrigin;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import io.pharos.store.MessageStore;
import io.pharos.store.TagFilter;
import io.pharos.store.queue.RecordFilter;
import java.io.IOException;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The queues as consumers read them. A group's retry topic hides the retries of deleted topics, and its dead letter topic hides
 * the dropped letters. The delay levels, which a drain reads, hide all messages of deleted topics. Thread-safe.
 */
public final class GroupQueues implements QueueSource {
    private final MessageStore store;
    private final QueueSource stored;
    private final DroppedLetters dropped;
    private volatile Consumer<String> onRetriesRead = group -> {};

    public GroupQueues(MessageStore store, DroppedLetters dropped) {
        this.store = store;
        this.dropped = dropped;
        stored = new LocalQueues(store);
    }

    /** Sets who receives the group whenever a plain retry topic is read. */
    public void onRetriesRead(Consumer<String> listener) {
        onRetriesRead = listener;
    }

    /** A reader's filter, which also rejects hidden records. */
    private record Hiding(TagFilter filter, Predicate<MessageRecord> isHidden) implements TagFilter, RecordFilter {
        @Override
        public boolean matches(long tagsCode) {
            return filter.matches(tagsCode);
        }

        @Override
        public boolean accepts(MessageRecord record) {
            return !isHidden.test(record) && (!(filter instanceof RecordFilter byRecord) || byRecord.accepts(record));
        }

        @Override
        public boolean isOutOfTime() {
            return filter instanceof RecordFilter byRecord && byRecord.isOutOfTime();
        }
    }

    private QueueRead visible(QueueRead read) {
        String topic = read.topic();
        if (topic.startsWith(Names.RETRY) && topic.indexOf('+') < 0) {
            onRetriesRead.accept(topic.substring(Names.RETRY.length()));
            return hiding(read, record -> RetryOrigin.isDeleted(store, topic, record));
        }
        if (topic.equals(DelayLevels.TOPIC)) {
            return hiding(read, new MessageLookup(store)::isDeleted);
        }
        return topic.startsWith(Names.DEAD_LETTERS) && dropped.countFrom(topic, read.queueId(), read.offset()) > 0
                ? hiding(read, dropped::contains)
                : read;
    }

    private static QueueRead hiding(QueueRead read, Predicate<MessageRecord> isHidden) {
        return new QueueRead(
                read.topic(),
                read.queueId(),
                read.offset(),
                read.maxMessages(),
                read.maxBytes(),
                new Hiding(read.filter(), isHidden));
    }

    @Override
    public @Nullable ReadResult readNow(QueueRead read) throws IOException {
        return stored.readNow(visible(read));
    }

    @Override
    public CompletableFuture<ReadResult> read(QueueRead read, Executor blocking) {
        return stored.read(visible(read), blocking);
    }

    @Override
    public long minOffset(String topic, int queueId) throws IOException {
        return stored.minOffset(topic, queueId);
    }

    @Override
    public long maxOffset(String topic, int queueId) throws IOException {
        return stored.maxOffset(topic, queueId);
    }

    @Override
    public boolean isUnopened(String topic, int queueId) {
        return stored.isUnopened(topic, queueId);
    }

    @Override
    public OptionalLong tagsCode(String topic, int queueId, long offset) {
        return stored.tagsCode(topic, queueId, offset);
    }

    @Override
    public long expiryMillis(long wallMillis) {
        return stored.expiryMillis(wallMillis);
    }
}
