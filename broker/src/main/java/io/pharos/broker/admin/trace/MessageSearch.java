package io.pharos.broker.admin.trace;

import io.pharos.broker.core.message.TimerFormat;
import io.pharos.broker.core.message.TransactionFormat;
import io.pharos.broker.state.topic.Parking;
import io.pharos.broker.storage.store.MessageLookup;
import io.pharos.broker.storage.store.MessageLookup.Scope;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import io.pharos.store.KeyQuery;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the records of one topic's messages for one request, wherever they wait. Reads from the disk. Not thread-safe.
 *
 * <p>It includes expired records. Without them, a timeline would report a commit whose record has expired as a rollback.
 */
final class MessageSearch {
    private static final int MAX_RECORDS = 256;
    private static final int MAX_SCANNED_TIMERS = 100_000;
    private static final long MAX_BYTES = 12 << 20;
    private static final List<String> WAITING_TOPICS = List.of(
            TransactionFormat.HALF_TOPIC,
            DelayLevels.TOPIC,
            TimerFormat.TOPIC,
            TimerFormat.APACHE_TOPIC,
            TransactionFormat.DISCARD_TOPIC);

    private final Tracer.Sources sources;
    private final MessageStore store;
    private final MessageLookup lookup;
    private final String topic;
    private boolean isIncomplete;

    MessageSearch(Tracer.Sources sources, String topic) {
        this.sources = sources;
        store = sources.storage().store();
        lookup = new MessageLookup(store);
        this.topic = topic;
    }

    static String property(MessageRecord record, String name) {
        return Objects.requireNonNullElse(MessageProperties.get(record.properties(), name), "");
    }

    /** The unique key, or else the offset id. */
    static String idOf(MessageRecord record) {
        String key = property(record, MessageProperties.UNIQUE_KEY);
        return key.isEmpty() ? offsetIdOf(record) : key;
    }

    private static String offsetIdOf(MessageRecord record) {
        return MessageId.text(record.storeHost(), record.physicalOffset());
    }

    private static boolean matches(MessageRecord record, String key, boolean isId) {
        return isId
                ? key.equals(idOf(record)) || key.equalsIgnoreCase(offsetIdOf(record))
                : List.of(property(record, MessageProperties.KEYS).split(" ", -1))
                        .contains(key);
    }

    /** Whether a limit was reached, so that the absence of a record proves nothing. */
    boolean isIncomplete() {
        return isIncomplete;
    }

    /** The topic's message with an offset id; null if the text is none, or names a record of another topic. */
    @Nullable
    MessageRecord atOffsetId(String id) {
        long offset;
        try {
            offset = MessageId.parse(id).physicalOffset();
        } catch (IllegalArgumentException uniqueKey) {
            return null;
        }
        return lookup.at(offset, Scope.INCLUDING_EXPIRED)
                .filter(record -> belongs(record) && matches(record, id, true))
                .orElse(null);
    }

    private boolean belongs(MessageRecord record) {
        String stored = record.topic();
        return topic.equals(WAITING_TOPICS.contains(stored) ? property(record, MessageProperties.REAL_TOPIC) : stored);
    }

    /** The records in the topic's queues. */
    List<MessageRecord> queued(String key, boolean isId) {
        return find(topic, key).filter(record -> matches(record, key, isId)).toList();
    }

    /** The records in which messages wait or have waited. */
    List<MessageRecord> parked(String key, boolean isId) {
        return WAITING_TOPICS.stream()
                .flatMap(system -> find(system, key))
                .filter(record -> belongs(record) && matches(record, key, isId))
                .toList();
    }

    /** A timer outlasts its record in the commit log, and with it its entry in the key index. */
    List<MessageRecord> timersOutsideTheLog(String key, boolean isId) {
        List<MessageRecord> found = new ArrayList<>();
        if (store.logStart() > 0) {
            isIncomplete |= !sources.timers().scan(topic, MAX_SCANNED_TIMERS, record -> {
                if (matches(record, key, isId)
                        && found.stream().mapToLong(MessageRecord::size).sum() < MAX_BYTES) {
                    found.add(record);
                }
            });
        }
        return found;
    }

    /** A group's retries and dead letters with an id, in the order of the log. They may be those of another topic. */
    List<MessageRecord> copies(String id, String group, List<MessageRecord> delayed) {
        Set<String> retryTopics = new HashSet<>(sources.owed().retryTopics().ofPops(group, topic));
        retryTopics.add(Names.RETRY + group);
        Stream<MessageRecord> queued = Stream.concat(retryTopics.stream(), Stream.of(Names.DEAD_LETTERS + group))
                .flatMap(name -> find(name, id));
        return Stream.concat(
                        queued,
                        delayed.stream()
                                .filter(record -> retryTopics.contains(property(record, MessageProperties.REAL_TOPIC))))
                .filter(record -> id.equals(idOf(record)))
                .sorted(Comparator.comparingLong(MessageRecord::physicalOffset))
                .toList();
    }

    /** The delayed and timed records with an id, which include the retries of all groups. */
    List<MessageRecord> delayed(String id) {
        return Stream.of(DelayLevels.TOPIC, TimerFormat.TOPIC)
                .flatMap(system -> find(system, id))
                .toList();
    }

    private Stream<MessageRecord> find(String storedTopic, String key) {
        MessageLookup.Matches matches =
                lookup.find(KeyQuery.of(storedTopic, key, MAX_RECORDS), Scope.INCLUDING_EXPIRED);
        List<MessageRecord> found = matches.unfiltered().messages();
        // The store ends a search before it exceeds its limit in bytes.
        isIncomplete |= !matches.unfiltered().isComplete()
                || found.size() == MAX_RECORDS
                || found.stream().mapToLong(MessageRecord::size).sum() > MAX_BYTES / 2;
        return matches.messages().stream();
    }

    /** Whether a record is too old to start a trace. A waiting message does not expire, although its record may. */
    boolean isExpired(MessageRecord record) {
        return lookup.isExpired(record) && !isWaiting(record);
    }

    /** Whether a parked record is still waiting. */
    boolean isWaiting(MessageRecord record) {
        if (record.physicalOffset() >= sources.storage().state().appliedOffset()) {
            return !record.topic().equals(TransactionFormat.DISCARD_TOPIC);
        }
        try {
            return record.topic().equals(TransactionFormat.HALF_TOPIC)
                    ? sources.transactions().isOpen(record.physicalOffset())
                    : sources.owed().isWaiting(record);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** When a delayed or timed record is due. */
    Instant dueTime(MessageRecord record) {
        return Instant.ofEpochMilli(
                record.topic().equals(DelayLevels.TOPIC)
                        ? record.storeMillis()
                                + store.settings().delays().waitingMillis(record.topic(), record.properties())
                        : Parking.number(property(record, MessageProperties.TIMER_DUE), 0));
    }
}
