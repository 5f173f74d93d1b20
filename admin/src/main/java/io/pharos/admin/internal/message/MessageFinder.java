package io.pharos.admin.internal.message;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.protocol.broker.QueryMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.broker.ViewMessageById;
import io.pharos.protocol.extension.FindWaitingMessages;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.TopicConfig;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds messages by id, key or store time; by id and key also those that wait. A broker that fails is reported; it never counts as "no match". */
public final class MessageFinder {
    private static final int MAX_ID_MATCHES = 64;
    private static final Pattern OFFSET_ID =
            Pattern.compile("(\\p{XDigit}{8}|\\p{XDigit}{32})0000\\p{XDigit}{4}[0-7]\\p{XDigit}{15}");

    private final AdminClient client;

    public MessageFinder(AdminClient client) {
        this.client = client;
    }

    /** A range of store times in epoch milliseconds, both ends included. */
    public record TimeRange(long fromMillis, long toMillis) {
        /** A null end is open. */
        public static TimeRange of(@Nullable Instant from, @Nullable Instant to) {
            if (from != null && to != null && from.isAfter(to)) {
                throw AdminException.invalid("the start of the time range is after its end");
            }
            return new TimeRange(
                    from == null ? 0 : from.toEpochMilli(), to == null ? Long.MAX_VALUE : to.toEpochMilli());
        }

        boolean contains(long millis) {
            return millis >= fromMillis && millis <= toMillis;
        }
    }

    /** Accepts a unique key or an offset id. Contacts only registered brokers, never the address in an offset id. */
    public Partial<List<StoredMessage>> byId(String topic, String id) {
        return TypedIds.search(id, spelling -> byExactId(topic, spelling));
    }

    private Partial<List<StoredMessage>> byExactId(String topic, String id) {
        requireText(id);
        OldestMessages found = new OldestMessages(MAX_ID_MATCHES);
        // Without _UNIQUE_KEY_QUERY, which Apache RocketMQ 5 includes in a signature and 4.9 leaves out.
        QueryMessage query = new QueryMessage(topic, id, MAX_ID_MATCHES, 0, Long.MAX_VALUE, "U", null, false);
        Predicate<MessageRecord> matches = record -> (id.equals(StoredMessage.idOf(record))
                        || id.equalsIgnoreCase(StoredMessage.offsetIdOf(record)))
                && (topic.equals(record.topic())
                        || topic.equals(MessageProperties.get(record.properties(), MessageProperties.REAL_TOPIC)));
        return search(topic, found, (broker, config) -> {
            Stream.concat(atOffset(broker, topic, id), waiting(broker, new FindWaitingMessages(topic, id, true)))
                    .filter(matches)
                    .forEach(record -> found.offer(broker, record));
            // An id names one message, so the search of the tier ends once any broker has found it.
            KeyPages.search(broker, query, count -> !found.list().isEmpty(), record -> {
                if (matches.test(record)) {
                    found.offer(broker, record);
                }
            });
        });
    }

    /** The oldest messages with a key. If there is none, the newest with that ordering key. */
    public Partial<List<StoredMessage>> byKey(String topic, String key, TimeRange range, int limit) {
        Partial<List<StoredMessage>> indexed = byIndexedKey(topic, key, range, limit);
        if (!indexed.value().isEmpty() || !indexed.failures().isEmpty()) {
            return indexed;
        }
        OrderingKeySearch.Result ordered = new OrderingKeySearch(client).newest(topic, key, range, limit);
        if (ordered.gap() != null) {
            client.warn(ordered.gap());
        }
        return new Partial<>(ordered.messages(), List.of());
    }

    /** The delayed, timed and half messages that still wait, have a key, and match a filter. */
    Partial<List<StoredMessage>> waiting(String topic, String key, TimeRange range, MessageFilter filter) {
        Partial<Map<BrokerClient, TopicConfig>> brokers = new TopicAdmin(client).locateReadable(topic);
        return client.gather(
                        brokers.value().keySet(),
                        broker -> waiting(broker, new FindWaitingMessages(topic, firstWordOf(key), false))
                                .filter(record -> range.contains(record.storeMillis()))
                                .flatMap(record -> filter.select(broker.name(), record).stream())
                                .toList())
                .map(found -> found.values().stream().flatMap(List::stream).toList());
    }

    Partial<List<StoredMessage>> byIndexedKey(String topic, String key, TimeRange range, int limit) {
        requireText(key);
        OldestMessages found = new OldestMessages(limit);
        // The index has one-second resolution, and Apache RocketMQ compares only hashes.
        QueryMessage query = new QueryMessage(
                topic,
                firstWordOf(key),
                limit,
                Math.max(0, range.fromMillis() - 1000),
                range.toMillis(),
                "K",
                null,
                false);
        Predicate<MessageRecord> matches = record -> hasKey(record, key) && range.contains(record.storeMillis());
        return search(topic, found, (broker, config) -> {
            waiting(broker, new FindWaitingMessages(topic, firstWordOf(key), false))
                    .filter(matches)
                    .forEach(record -> found.offer(broker, record));
            indexed(broker, query, matches, found);
        });
    }

    /** The message at an offset of a queue; empty if it is gone, or its broker does not let the caller read it. */
    public Optional<StoredMessage> at(String brokerName, String topic, int queueId, long offset) {
        return Survey.of(
                        client,
                        new Scope(null, List.of(brokerName)),
                        broker -> new QueueCursor(broker, topic, queueId, offset, offset + 1).next())
                .value()
                .values()
                .stream()
                .flatMap(List::stream)
                .findFirst()
                .map(record -> StoredMessage.of(brokerName, record));
    }

    /** The oldest messages in a time range. */
    public Partial<List<StoredMessage>> byTime(String topic, TimeRange range, int limit) {
        OldestMessages found = new OldestMessages(limit);
        // Among messages of the same millisecond, Apache RocketMQ 4.9 may return any.
        Instant before = Instant.ofEpochMilli(Math.max(0, range.fromMillis() - 1));
        return search(topic, found, (broker, config) -> {
            List<QueueRange> queues = broker.ranges(config);
            for (int queueId = 0; queueId < config.readQueues(); queueId++) {
                QueueCursor cursor = new QueueCursor(
                        broker,
                        topic,
                        queueId,
                        broker.offsetAt(topic, queueId, before),
                        queues.get(queueId).max());
                found.scan(broker, cursor, range.fromMillis(), range.toMillis());
            }
        });
    }

    private Partial<List<StoredMessage>> search(
            String topic, OldestMessages found, BiConsumer<BrokerClient, TopicConfig> search) {
        return search(new TopicAdmin(client).locateReadable(topic), found, search);
    }

    /** As {@link #byIndexedKey} on known brokers, without the messages that wait. */
    Partial<List<StoredMessage>> queued(
            Partial<Map<BrokerClient, TopicConfig>> brokers, String topic, String key, int limit) {
        OldestMessages found = new OldestMessages(limit);
        QueryMessage query = new QueryMessage(topic, key, limit, 0, Long.MAX_VALUE, "K", null, false);
        return search(brokers, found, (broker, config) -> indexed(broker, query, record -> hasKey(record, key), found));
    }

    private Partial<List<StoredMessage>> search(
            Partial<Map<BrokerClient, TopicConfig>> brokers,
            OldestMessages found,
            BiConsumer<BrokerClient, TopicConfig> search) {
        return client.gather(brokers.value().keySet(), broker -> {
                    search.accept(broker, requireNonNull(brokers.value().get(broker)));
                    return broker;
                })
                .plus(brokers.failures())
                .map(searched -> found.list());
    }

    private static void indexed(
            BrokerClient broker, QueryMessage query, Predicate<MessageRecord> matches, OldestMessages found) {
        KeyPages.search(broker, query, count -> count >= query.maxNum(), record -> {
            if (query.topic().equals(record.topic()) && matches.test(record)) {
                found.offer(broker, record);
            }
        });
    }

    /** Apache RocketMQ and a broker without a key index find none. */
    private static Stream<MessageRecord> waiting(BrokerClient broker, FindWaitingMessages request) {
        Command response = broker.call(
                request,
                ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                ResponseCode.ILLEGAL_OPERATION,
                ResponseCode.TOPIC_NOT_EXIST);
        return response.code() == ResponseCode.SUCCESS
                ? AdminClient.decode(broker.name(), response.body(), QueueCursor::records).stream()
                : Stream.empty();
    }

    private static Stream<MessageRecord> atOffset(BrokerClient broker, String topic, String id) {
        if (!OFFSET_ID.matcher(id).matches()) {
            return Stream.empty();
        }
        // On another broker the offset may be inside a message, which gives an error or arbitrary bytes.
        ByteBuffer body = broker.call(
                        new ViewMessageById(topic, MessageId.parse(id).physicalOffset()), ResponseCode.SYSTEM_ERROR)
                .body()
                .slice();
        return Stream.ofNullable(MessageRecord.at(body, 0, body.limit()));
    }

    static boolean hasKey(MessageRecord record, String key) {
        String keys = MessageProperties.get(record.properties(), MessageProperties.KEYS);
        return keys != null && (" " + keys + " ").contains(" " + key + " ");
    }

    /** Spaces separate a message's keys, so the indexes have each word of a key such as "Grace Hopper". */
    private static String firstWordOf(String key) {
        return key.strip().split(" ", 2)[0];
    }

    static boolean hasKeyOrOrderingKey(MessageRecord record, String key) {
        return hasKey(record, key) || key.equals(MessageProperties.get(record.properties(), PopMode.ORDERING_KEY));
    }

    /** Whether a subscription's expression, such as {@code a || b} or {@code *}, selects a tag. */
    static boolean isSelectedBy(String expression, String tag) {
        return expression.equals("*")
                || Subscription.toTags("", expression, 0).tags().contains(tag);
    }

    static void requireText(String idOrKey) {
        if (idOrKey.isBlank()) {
            throw AdminException.invalid("the id or key must not be empty");
        }
    }
}
