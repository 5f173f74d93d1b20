package io.pharos.broker.consume.pop;

import io.pharos.broker.core.queue.HeldKeys;
import io.pharos.broker.core.queue.QueueRead;
import io.pharos.broker.core.queue.ReadResult;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import io.pharos.store.TagFilter;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What the moves of keys need to know of a group with order per key. Thread-safe. */
public final class UnfinishedKeys {
    private static final int MAX_KEYS = 32;
    private static final int MAX_READS = 10_000;

    private final PopContext context;

    /**
     * The keys of all unfinished messages of a queue before an offset.
     *
     * @param firstOffsets of each key's first such message, by the hash that {@link HeldKeys} takes
     */
    public record Found(long end, Map<Long, Long> firstOffsets) {}

    UnfinishedKeys(PopContext context) {
        this.context = context;
    }

    /** Searches a range until it has a few keys. It finds none unless a consumer pops. May wait for the disk. */
    public Found find(GroupQueue name, long from, long to) throws IOException {
        PendingKeys index = context.keys().find(name.groupTopic());
        PopQueue queue = context.state().find(name);
        Map<Long, Long> found = new HashMap<>();
        if (index == null || queue == null || context.offsets().isOutdated(name, queue)) {
            return new Found(from, found);
        }
        long offset = queue.nextUnfinished(from);
        for (int reads = 0; offset < to && reads < MAX_READS; reads++) {
            String key = keyAt(name, offset, index.rule);
            // A message without a key may have an order that the broker cannot see.
            if (key == null || (found.size() == MAX_KEYS && !found.containsKey(KeyRule.sharedHash(key)))) {
                break;
            }
            found.putIfAbsent(KeyRule.sharedHash(key), offset);
            offset = queue.nextUnfinished(offset + 1);
        }
        return new Found(Math.min(offset, to), found);
    }

    private @Nullable String keyAt(GroupQueue name, long offset, KeyRule rule) throws IOException {
        ReadResult result =
                context.source().readBlocking(new QueueRead(name.topic(), name.queueId(), offset, 1, 1, TagFilter.ALL));
        try {
            MessageRecord record = result.messages() == 0
                    ? null
                    : Records.of(result.buffers().get(0)).get(0);
            return record == null || record.queueOffset() != offset ? null : rule.textOf(record);
        } finally {
            result.release();
        }
    }

    /** Some {@link HeldKeys} were released. */
    public void released(String group, String topic) {
        PendingKeys index = context.keys().find(new GroupTopic(group, topic));
        if (index != null) {
            index.markOutdated();
        }
    }
}
