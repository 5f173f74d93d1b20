package io.pharos.admin.internal.message;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.protocol.route.TopicRoute;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Follows the newest messages of a topic without a consumer group. The caller keeps the positions. */
public final class TopicTail {
    private static final int MAX_MESSAGES = 100;

    private final AdminClient client;

    public TopicTail(AdminClient client) {
        this.client = client;
    }

    /**
     * What has arrived since the given positions.
     *
     * @param messages newest first
     * @param positions for the next call: by broker, the next offset of each queue
     * @param skipped new messages that did not fit
     */
    public record Page(List<MessagePreview> messages, Map<String, List<Long>> positions, long skipped) {}

    private record Slice(BrokerClient broker, int queueId, long start, long end, boolean followed) {}

    /** A queue without a position yields its latest messages. */
    public Partial<Page> read(String topic, Map<String, List<Long>> positions) {
        ResourceNames.checkTopic(topic);
        Partial<Map<BrokerClient, Integer>> queues = readQueues(topic);
        Partial<Map<BrokerClient, List<QueueRange>>> ranges = client.gather(
                queues.value().keySet(),
                broker -> broker.ranges(topic, queues.value().getOrDefault(broker, 0)));
        Map<String, List<Long>> next = new TreeMap<>(positions);
        List<Slice> slices = new ArrayList<>();
        ranges.value().forEach((broker, all) -> {
            next.put(broker.name(), all.stream().map(QueueRange::max).toList());
            slices.addAll(unread(broker, all, positions.getOrDefault(broker.name(), List.of())));
        });
        int share = Math.max(1, MAX_MESSAGES / Math.max(1, slices.size()));
        Map<Slice, List<MessagePreview>> read = new HashMap<>();
        List<Outcome> failures = new ArrayList<>();
        // One queue at a time, so that only one batch of whole bodies is in memory.
        for (Slice slice : slices.subList(0, Math.min(slices.size(), MAX_MESSAGES))) {
            try {
                read.put(slice, newest(topic, slice, share));
            } catch (AdminException failure) {
                failures.add(new Outcome(slice.broker().name(), false, failure.getMessage()));
            }
        }
        long skipped = slices.stream()
                .filter(Slice::followed)
                .mapToLong(slice -> slice.end()
                        - slice.start()
                        - read.getOrDefault(slice, List.of()).size())
                .sum();
        List<MessagePreview> messages = read.values().stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparing(
                                MessagePreview::message,
                                Comparator.comparing(StoredMessage::storeTime).thenComparing(StoredMessage::offsetId))
                        .reversed())
                .toList();
        return new Partial<>(new Page(messages, next, skipped), queues.failures())
                .plus(ranges.failures())
                .plus(failures);
    }

    private static List<Slice> unread(BrokerClient broker, List<QueueRange> ranges, List<Long> positions) {
        List<Slice> slices = new ArrayList<>();
        for (int queueId = 0; queueId < ranges.size(); queueId++) {
            QueueRange range = ranges.get(queueId);
            // A position after the end belongs to a topic that was deleted and created again.
            boolean followed = queueId < positions.size() && positions.get(queueId) <= range.max();
            long start = Math.max(range.min(), followed ? positions.get(queueId) : 0L);
            if (start < range.max()) {
                slices.add(new Slice(broker, queueId, start, range.max(), followed));
            }
        }
        return slices;
    }

    private static List<MessagePreview> newest(String topic, Slice slice, int count) {
        QueueCursor cursor = new QueueCursor(
                slice.broker(), topic, slice.queueId(), Math.max(slice.start(), slice.end() - count), slice.end());
        List<MessagePreview> messages = new ArrayList<>();
        while (cursor.hasNext()) {
            cursor.next()
                    .forEach(record -> messages.add(
                            MessagePreview.of(StoredMessage.of(slice.broker().name(), record))));
        }
        return messages;
    }

    /** Uses the route, because a broker's topic table is too large to fetch every second. */
    private Partial<Map<BrokerClient, Integer>> readQueues(String topic) {
        Partial<Map<String, Optional<TopicRoute>>> routes = client.gather(
                client.nameServers(),
                address -> client.find(
                        address,
                        new GetRouteInfo(topic, true, false, null),
                        ResponseCode.TOPIC_NOT_EXIST,
                        RouteCodec::decode));
        Map<String, BrokerRef> brokers = new HashMap<>();
        Map<BrokerClient, Integer> queues = new TreeMap<>(Comparator.comparing(BrokerClient::name));
        for (TopicRoute route :
                routes.value().values().stream().flatMap(Optional::stream).toList()) {
            route.brokers().forEach(data -> brokers.putIfAbsent(data.brokerName(), BrokerRef.of(data)));
            for (QueueData data : route.queues()) {
                BrokerRef broker = brokers.get(data.brokerName());
                if (broker != null) {
                    queues.putIfAbsent(new BrokerClient(client, broker), data.readQueues());
                }
            }
        }
        if (queues.isEmpty()) {
            new TopicAdmin(client).requireExists(topic);
            throw AdminException.rejected("topic " + topic + " has no route; see 'pharos explain " + topic + "'");
        }
        return new Partial<>(queues, routes.failures());
    }
}
