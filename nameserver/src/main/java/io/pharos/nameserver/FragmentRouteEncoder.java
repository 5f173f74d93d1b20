package io.pharos.nameserver;

import io.pharos.nameserver.route.RouteEncoder;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.JsonDialect;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.protocol.route.TopicRoute;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Encodes routes by joining cached JSON fragments, with the same result as {@link RouteCodec}. A cluster has few distinct
 * broker and queue entries however many topics it has, so a miss in the response cache stays cheap. Thread-safe.
 */
final class FragmentRouteEncoder implements RouteEncoder {
    private static final byte[] HEAD = ascii("{\"brokerDatas\":[");
    private static final byte[] MIDDLE = ascii("],\"filterServerTable\":{},\"queueDatas\":[");
    private static final byte[] TAIL = ascii("]}");

    /** Per cache. A full cache is cleared, which also drops the entries of removed brokers. */
    private static final int MAX_FRAGMENTS = 8_192;

    private final Map<String, BrokerFragments> brokers = new ConcurrentHashMap<>();
    private final Map<QueueData, byte[]> queues = new ConcurrentHashMap<>();
    private final Map<Map<String, Integer>, byte[]> tails = new ConcurrentHashMap<>();

    private static final class BrokerFragments {
        private final BrokerData source;
        private final byte[] strict;
        private final byte[] lenient;

        BrokerFragments(BrokerData source) {
            this.source = source;
            strict = fragment(List.of(source), List.of(), true);
            lenient = fragment(List.of(source), List.of(), false);
        }
    }

    @Override
    public byte[] encode(TopicRoute route, boolean strict) {
        if (!route.filterServers().isEmpty()
                || route.orderTopicConf() != null
                || route.mappings() != null
                || !route.closedBrokers().isEmpty()) {
            return encodeWhole(route, strict);
        }
        byte[][] brokerParts = new byte[route.brokers().size()][];
        for (int i = 0; i < brokerParts.length; i++) {
            brokerParts[i] = broker(route.brokers().get(i), strict);
        }
        byte[][] queueParts = new byte[route.queues().size()][];
        for (int i = 0; i < queueParts.length; i++) {
            queueParts[i] = queue(route.queues().get(i));
        }
        byte[] tail = route.reservedQueues().isEmpty() ? TAIL : tail(route.reservedQueues());
        ByteBuffer body = ByteBuffer.allocate(
                HEAD.length + joinedLength(brokerParts) + MIDDLE.length + joinedLength(queueParts) + tail.length);
        join(body.put(HEAD), brokerParts);
        join(body.put(MIDDLE), queueParts);
        body.put(tail);
        return body.array();
    }

    private byte[] broker(BrokerData broker, boolean strict) {
        BrokerFragments cached = brokers.get(broker.brokerName());
        if (cached == null || !cached.source.equals(broker)) {
            cached = put(brokers, broker.brokerName(), new BrokerFragments(broker));
        }
        return strict ? cached.strict : cached.lenient;
    }

    private byte[] queue(QueueData queue) {
        byte[] cached = queues.get(queue);
        return cached != null ? cached : put(queues, queue, fragment(List.of(), List.of(queue), true));
    }

    private byte[] tail(Map<String, Integer> reserved) {
        byte[] cached = tails.get(reserved);
        if (cached != null) {
            return cached;
        }
        byte[] whole = encodeWhole(new TopicRoute(List.of(), List.of(), Map.of(), null, null, reserved), true);
        return put(tails, reserved, Arrays.copyOfRange(whole, HEAD.length + MIDDLE.length, whole.length));
    }

    private static <K, V> V put(Map<K, V> cache, K key, V value) {
        if (cache.size() >= MAX_FRAGMENTS) {
            cache.clear();
        }
        cache.put(key, value);
        return value;
    }

    /** Encodes a route with a single entry and cuts that entry out. */
    private static byte[] fragment(List<BrokerData> broker, List<QueueData> queue, boolean strict) {
        byte[] whole = encodeWhole(new TopicRoute(broker, queue, Map.of(), null, null), strict);
        int start = HEAD.length + (broker.isEmpty() ? MIDDLE.length : 0);
        return Arrays.copyOfRange(whole, start, start + whole.length - HEAD.length - MIDDLE.length - TAIL.length);
    }

    private static byte[] encodeWhole(TopicRoute route, boolean strict) {
        return RouteCodec.encode(route, strict ? JsonDialect.STANDARD : JsonDialect.UNQUOTED_KEYS);
    }

    private static int joinedLength(byte[][] parts) {
        int length = Math.max(0, parts.length - 1);
        for (byte[] part : parts) {
            length += part.length;
        }
        return length;
    }

    private static void join(ByteBuffer body, byte[][] parts) {
        for (int i = 0; i < parts.length; i++) {
            if (i > 0) {
                body.put((byte) ',');
            }
            body.put(parts[i]);
        }
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
