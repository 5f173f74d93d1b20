package io.pharos.broker.consume.pop;

import io.pharos.broker.core.queue.HeldKeys;
import io.pharos.broker.core.queue.QueueRead;
import io.pharos.broker.core.queue.ReadResult;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.pop.GetBlockedKeys;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import io.pharos.store.TagFilter;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Describes keys and broadcasts for tools. Thread-safe. */
public final class KeyReports {
    /** Without an index, as while no consumer runs, each lease needs a read. */
    private static final int MAX_READS_PER_QUEUE = 1_000;

    private final PopContext context;

    KeyReports(PopContext context) {
        this.context = context;
    }

    /** The messages of all groups that are known to wait for their key's turn. */
    public long waitingMessages() {
        return context.keys().waiting();
    }

    /** The subscriptions in which keys wait for others, for lack of memory. */
    public long fullIndexes() {
        return context.keys().fullIndexes();
    }

    public int broadcastInstances() {
        return context.state().instances().size();
    }

    /** May wait for the disk. */
    public GetBlockedKeys.Answer describe(GetBlockedKeys request, boolean isPulled) {
        GroupTopic subscription = new GroupTopic(request.group(), request.topic());
        PopMode mode = PopMode.of(context.rules().settingsOf(request.group()));
        PendingKeys current = context.keys().find(subscription);
        PendingKeys index = current != null && mode.keyProperty().equals(current.rule.property()) ? current : null;
        Search search = new Search(request.key(), mode.keyProperty(), index);
        if (mode.hasKeys()) {
            context.state().forEach((name, queue) -> {
                if (name.group().equals(request.group())
                        && name.groupTopic().subscription().equals(subscription)
                        && !context.offsets().isOutdated(name, queue)) {
                    search.add(name, queue);
                }
            });
        }
        Set<String> named = new HashSet<>();
        return new GetBlockedKeys.Answer(
                search.byLogOffset.values().stream()
                        .filter(key -> named.add(key.key()))
                        .limit(GetBlockedKeys.MAX_KEYS)
                        .toList(),
                index != null && index.isFull(),
                context.state().instances().numbersOf(subscription).size(),
                isPulled);
    }

    /** A key whose messages wait, if no key of the group can take a turn. May wait for the disk. */
    public Optional<GetBlockedKeys.Key> keyAtLimit(String group, String topic) {
        PendingKeys index = context.keys().find(new GroupTopic(group, topic));
        return index == null || index.turns.available() > 0
                ? Optional.empty()
                : describe(new GetBlockedKeys(group, topic, null), false).keys().stream()
                        .filter(key -> key.waiting() > 0)
                        .findFirst();
    }

    /** The oldest unacknowledged message of a record's key, if the record waits for it. May wait for the disk. */
    public Optional<GetBlockedKeys.Key> ahead(String group, String topic, MessageRecord record) {
        PopMode mode = PopMode.of(context.rules().settingsOf(group));
        String key = mode.hasKeys() ? MessageProperties.get(record.properties(), mode.keyProperty()) : null;
        return key == null
                ? Optional.empty()
                : describe(new GetBlockedKeys(group, topic, key), false).keys().stream()
                        .filter(first -> mode.maxInflight() == 1 || first.waiting() > 0)
                        .findFirst();
    }

    /** The offset of a queue's first lease, if a record must wait for the whole queue rather than for a key; else -1. */
    public long firstLeaseInOrder(GroupQueue name, MessageRecord record) {
        PopQueue queue = context.state().find(name);
        if (queue == null) {
            return -1;
        }
        PendingKeys index = context.keys().find(name.groupTopic());
        boolean inOrder = index == null
                ? queue.isPoppedInOrder()
                : index.rule.ordersQueues() && index.rule.textOf(record) == null;
        long first = queue.nextLeased(0);
        return inOrder && first < queue.position().cursor() ? first : -1;
    }

    /** Whether a record's key has moved here, and has unfinished messages elsewhere. */
    public boolean isHeld(String group, MessageRecord record) {
        HeldKeys held = context.source().heldKeys(group, record.topic());
        String key = MessageProperties.get(
                record.properties(),
                PopMode.of(context.rules().settingsOf(group)).keyProperty());
        return held != null
                && key != null
                && held.contains(KeyRule.sharedHash(key), record.queueId(), record.queueOffset());
    }

    private final class Search {
        private final @Nullable String wanted;
        private final String property;
        private final @Nullable PendingKeys index;
        private final Map<Long, GetBlockedKeys.Key> byLogOffset = new TreeMap<>();

        Search(@Nullable String wanted, String property, @Nullable PendingKeys index) {
            this.wanted = wanted;
            this.property = property;
            this.index = index;
        }

        /** Adds the first lease of each of a queue's first keys. */
        void add(GroupQueue name, PopQueue queue) {
            LongPredicate needsRead = needsRead(name);
            Set<String> found = new HashSet<>();
            int maxKeys = wanted == null ? GetBlockedKeys.MAX_KEYS : 1;
            int readsLeft = wanted == null ? MAX_READS_PER_QUEUE : Integer.MAX_VALUE;
            long end = queue.position().cursor();
            for (long offset = queue.nextLeased(0);
                    offset < end && found.size() < maxKeys && readsLeft > 0;
                    offset = queue.nextLeased(offset + 1)) {
                if (needsRead.test(offset)) {
                    readsLeft--;
                    read(name, queue, offset, found);
                }
            }
        }

        /** The index knows the hashes of most leases, so that a key with many of them costs one read. */
        private LongPredicate needsRead(GroupQueue name) {
            PendingKeys known = index;
            KeyQueue queue = known == null
                    ? null
                    : known.queues.stream()
                            .filter(one -> one.name.equals(name))
                            .findAny()
                            .orElse(null);
            if (known == null || queue == null) {
                return offset -> true;
            }
            Set<Long> seen = new HashSet<>();
            return offset -> {
                long hash = known.turns.keyOf(queue.message(offset));
                return hash == 0 || (wanted == null ? seen.add(hash) : hash == known.hash(wanted));
            };
        }

        private void read(GroupQueue name, PopQueue queue, long offset, Set<String> found) {
            ReadResult result;
            try {
                result = context.source()
                        .readBlocking(new QueueRead(name.topic(), name.queueId(), offset, 1, 1, TagFilter.ALL));
            } catch (IOException failure) {
                throw PopService.unreadable(failure);
            }
            try {
                Lease lease = queue.lease(offset);
                MessageRecord record = result.messages() == 0
                        ? null
                        : Records.of(result.buffers().get(0)).get(0);
                if (lease == null || record == null || record.queueOffset() != offset) {
                    return;
                }
                String key = MessageProperties.get(record.properties(), property);
                if (key != null && (wanted == null || wanted.equals(key)) && found.add(key)) {
                    byLogOffset.put(record.physicalOffset(), describe(key, record, lease, queue.holderOf(offset)));
                }
            } finally {
                result.release();
            }
        }

        private GetBlockedKeys.Key describe(String key, MessageRecord record, Lease lease, int holder) {
            String id = MessageProperties.get(record.properties(), MessageProperties.UNIQUE_KEY);
            return new GetBlockedKeys.Key(
                    key,
                    record.topic(),
                    record.queueId(),
                    lease.offset(),
                    id == null || id.isBlank() ? MessageId.text(record.storeHost(), record.physicalOffset()) : id,
                    record.storeMillis(),
                    lease.attempts(),
                    lease.visibleAt(),
                    lease.isExpired(context.setup().clock().wallMillis()) ? 0 : holder,
                    index == null ? 0 : index.turns.waiting(index.hash(key)));
        }
    }
}
