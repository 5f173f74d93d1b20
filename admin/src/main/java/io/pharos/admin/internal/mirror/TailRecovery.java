package io.pharos.admin.internal.mirror;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.message.Resender;
import io.pharos.admin.internal.message.StoredMessage;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.message.BatchMembers;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.internal.mirror.DeleteSavedTail;
import io.pharos.protocol.internal.mirror.GetMirrorStatus;
import io.pharos.protocol.internal.mirror.ReadSavedTail;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The messages in the saved tails of a group's replicas. Several replicas save the same ones, which count once. */
public final class TailRecovery {
    private static final String HALF_TOPIC = "RMQ_SYS_TRANS_HALF_TOPIC";
    private static final String TIMER_TOPIC = "rmq_sys_pharos_timer";
    private static final List<Integer> MESSAGE_REFUSALS = List.of(
            ResponseCode.SYSTEM_ERROR,
            ResponseCode.MESSAGE_ILLEGAL,
            ResponseCode.NO_PERMISSION,
            ResponseCode.TOPIC_NOT_EXIST,
            ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
            ResponseCode.INVALID_PARAMETER);

    private final AdminClient client;
    private final Mirror mirror;
    private final Set<String> skipped;
    private final Set<String> skippedTopics;

    /** Two regions may have used one offset, but not in the same millisecond. */
    private record Position(long offset, long storeMillis) {}

    private interface Visitor {
        /** {@code deletedSince} has the topics that the active region has deleted since the record was lost. */
        void accept(MessageRecord record, Set<String> deletedSince);
    }

    /** The refused messages of a topic. */
    private record Refused(long messages, String firstReason) {
        Refused and(Refused later) {
            return new Refused(messages + later.messages, firstReason);
        }
    }

    /** Leaves out the messages with the {@code skipped} ids, and those of the {@code skippedTopics} with their retries. */
    public TailRecovery(AdminClient client, Mirror mirror, Set<String> skipped, Set<String> skippedTopics) {
        this.skippedTopics = skippedTopics;
        this.skipped = skipped;
        this.client = client;
        this.mirror = mirror;
    }

    /**
     * The number of messages by topic, and the first ones.
     *
     * @param deletedTopics those with saved messages or retries that the active region has deleted since. Some may exist again
     */
    public record Listing(
            long messages, SortedMap<String, Long> topics, List<StoredMessage> first, SortedSet<String> deletedTopics) {
        /** Throws if messages would reach the new owner of a topic's name, or bring a deleted topic back. */
        public void requireNoDeletedTopics() {
            if (!deletedTopics.isEmpty()) {
                throw AdminException.rejected(
                        "the topics " + deletedTopics + " were deleted after the promotion. Leave their"
                                + " messages out with --skip-topic, or add --force to send them to the new topics of these names."
                                + " Nothing was sent");
            }
        }
    }

    public Listing list(int limit) {
        SortedMap<String, Long> topics = new TreeMap<>();
        List<StoredMessage> first = new ArrayList<>();
        TreeSet<String> deleted = new TreeSet<>();
        forEach((record, deletedSince) -> {
            topics.merge(topicOf(record), 1L, Long::sum);
            ownersOf(record).filter(deletedSince::contains).forEach(deleted::add);
            if (first.size() < limit) {
                first.add(StoredMessage.of(mirror.name(), record));
            }
        });
        return new Listing(topics.values().stream().mapToLong(Long::longValue).sum(), topics, first, deleted);
    }

    /** The topics whose deletion ends a message. A retry also belongs to the topic that it comes from. */
    private static Stream<String> ownersOf(MessageRecord record) {
        String topic = topicOf(record);
        String origin = MessageProperties.get(record.properties(), MessageProperties.RETRY_TOPIC);
        return origin != null && topic.startsWith(Names.RETRY) ? Stream.of(topic, origin) : Stream.of(topic);
    }

    /**
     * Sends every message to the group's master, as its producer did. Sends nothing if a topic does not exist. If the master
     * refuses some, it throws after it has sent the others.
     */
    public void resend(Listing listing) {
        String address = mirror.master()
                .orElseThrow(() -> AdminException.rejected(mirror.name() + " has no master; nothing was sent"))
                .getKey();
        BrokerClient master = BrokerClient.at(client, mirror.name(), address);
        Map<String, TopicConfig> topics = master.topics();
        Set<String> missing = new TreeSet<>(listing.topics.keySet());
        missing.removeIf(topic -> topics.containsKey(topic) || Resender.groupOf(topic) != null);
        if (!missing.isEmpty()) {
            throw AdminException.rejected("the active region lacks the topics " + missing
                    + "; create them, or leave their messages out with --skip-topic. Nothing was sent");
        }
        SortedMap<String, Refused> refused = new TreeMap<>();
        forEach((record, deletedSince) -> send(master, topics.get(topicOf(record)), record)
                .ifPresent(reason -> refused.merge(topicOf(record), new Refused(1, reason), Refused::and)));
        if (!refused.isEmpty()) {
            long count = refused.values().stream().mapToLong(Refused::messages).sum();
            String reasons = refused.entrySet().stream()
                    .map(topic -> topic.getValue().messages + " to " + topic.getKey() + " ("
                            + topic.getValue().firstReason + ")")
                    .collect(Collectors.joining(", "));
            throw AdminException.rejected(
                    "sent " + (listing.messages - count) + " messages, but the master refused " + reasons
                            + ". All stay saved. Remove the cause and repeat --resend, which sends the others again, or use --discard");
        }
    }

    /** Returns why the master refused this message. Throws on a failure that the next message would have too. */
    private static Optional<String> send(BrokerClient master, @Nullable TopicConfig topic, MessageRecord record) {
        try {
            int queueId = topic == null ? 0 : queueOf(record, topic);
            Resender.repeat(master, topicOf(record), queueId, record, waitOf(record))
                    .verifyDurable();
            return Optional.empty();
        } catch (AdminException failure) {
            if (MESSAGE_REFUSALS.stream().noneMatch(failure::hasCode)) {
                throw failure;
            }
            return Optional.of(failure.getMessage());
        }
    }

    /** The producer's queue, on which the order and the priority of a message depend. The topic may have fewer now. */
    private static int queueOf(MessageRecord record, TopicConfig topic) {
        String real = MessageProperties.get(record.properties(), MessageProperties.REAL_QUEUE);
        int queueId =
                real != null && StoredMessage.isWaiting(record.topic()) ? Integer.parseInt(real) : record.queueId();
        return Math.min(queueId, topic.writeQueues() - 1);
    }

    /** The producer's properties that make a message wait. Deduplication compares them, so they stay as they were. */
    private static Map<String, String> waitOf(MessageRecord record) {
        Map<String, String> properties = MessageProperties.parse(record.properties());
        boolean isHalf = record.topic().equals(HALF_TOPIC);
        properties
                .keySet()
                .removeIf(name -> !(isHalf && name.equals(MessageProperties.HALF))
                        && !name.equals(MessageProperties.DELAY)
                        && !name.equals(MessageProperties.TIMER_DUE)
                        && !MessageProperties.TIMERS.contains(name));
        String due = properties.get(MessageProperties.TIMER_DUE);
        if (due != null && record.topic().equals(TIMER_TOPIC)) {
            // With a due time among the properties, the broker ignores a relative delay.
            properties.put(MessageProperties.TIMER_DELIVER_MILLIS, due);
        }
        return properties;
    }

    private static String topicOf(MessageRecord record) {
        String real = MessageProperties.get(record.properties(), MessageProperties.REAL_TOPIC);
        return real != null && StoredMessage.isWaiting(record.topic()) ? real : record.topic();
    }

    /** Deletes the tails that were read. One that a replica has saved since stays. */
    public void delete() {
        mirror.statuses()
                .forEach((address, status) ->
                        status.tails().forEach(tail -> client.call(address, new DeleteSavedTail(tail.name()))));
    }

    /** Throws at the end if no message has one of the skipped ids or topics. */
    private void forEach(Visitor visitor) {
        Set<String> unknown = new TreeSet<>(skipped);
        Set<String> unknownTopics = new TreeSet<>(skippedTopics);
        forEachSaved((record, deletedSince) -> {
            String id = MessageProperties.get(record.properties(), MessageProperties.UNIQUE_KEY);
            ownersOf(record).forEach(unknownTopics::remove);
            if (id != null && skipped.contains(id)) {
                unknown.remove(id);
            } else if (ownersOf(record).noneMatch(skippedTopics::contains)) {
                visitor.accept(record, deletedSince);
            }
        });
        requireNone("id", unknown);
        requireNone("topic", unknownTopics);
    }

    private void requireNone(String kind, Set<String> unknown) {
        if (!unknown.isEmpty()) {
            throw AdminException.rejected("no saved message has the " + kind + " " + String.join(", ", unknown)
                    + "; 'pharos mirror recover " + mirror.name() + "' lists them");
        }
    }

    private void forEachSaved(Visitor visitor) {
        Set<Position> seen = new HashSet<>();
        mirror.statuses()
                .forEach((address, status) -> status.tails()
                        .forEach(tail -> read(address, tail, (record, deletedSince) -> {
                            if (seen.add(new Position(record.physicalOffset(), record.storeMillis()))) {
                                unpack(address, record, message -> visitor.accept(message, deletedSince));
                            }
                        })));
    }

    private void read(String address, GetMirrorStatus.Tail tail, Visitor visitor) {
        Set<String> deletedSince = new HashSet<>();
        long position = 0;
        while (position < tail.bytes()) {
            Command response = client.call(address, new ReadSavedTail(tail.name(), position));
            String deleted = response.ext().get(ReadSavedTail.DELETED_TOPICS);
            if (deleted != null) {
                deletedSince.addAll(List.of(deleted.split(",", -1)));
            }
            ByteBuffer page = response.body().slice();
            int at = 0;
            do {
                MessageRecord record = MessageRecord.at(page, at, page.limit());
                if (record == null || !record.bodyIsIntact()) {
                    throw corrupt(address, "byte " + (position + at) + " of " + tail.name());
                }
                visitor.accept(record, deletedSince);
                at += record.size();
            } while (at < page.limit());
            position += at;
        }
    }

    private static void unpack(String address, MessageRecord record, Consumer<MessageRecord> visitor) {
        if (!InnerBatch.isBatch(record.sysFlag())) {
            visitor.accept(record);
            return;
        }
        try {
            BatchMembers members = BatchMembers.of(record);
            IntStream.range(0, members.count()).mapToObj(members::record).forEach(visitor);
        } catch (IOException unreadable) {
            throw corrupt(address, "the batch of log offset " + record.physicalOffset());
        }
    }

    private static AdminException corrupt(String address, String place) {
        return AdminException.rejected("a saved tail on " + address + " is corrupt at " + place
                + "; move it out of replication/tails there, so that the other replicas' copies are used");
    }
}
