package io.pharos.broker.order.internal;

import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.feature.internal.FeatureContext;
import io.pharos.broker.role.internal.MasterService;
import io.pharos.protocol.broker.GetAllProducerInfo;
import io.pharos.protocol.internal.order.Slots;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Whether a producer that chooses queues from its cached route may have sent to an earlier master, and not yet to this one. Its
 * heartbeat names no topic. Thread-safe; may read from disk.
 */
final class IdleProducers implements MasterService {
    /** Only Apache RocketMQ's Java client registers this group. */
    private static final String INNER_GROUP = "CLIENT_INNER_PRODUCER";

    private final FeatureContext context;
    private final OrderedReaders readers;
    private volatile long startNanos;

    /** The version of each topic's slots when this broker became the master. */
    private volatile Map<String, Long> inherited = Map.of();

    IdleProducers(FeatureContext context, OrderedReaders readers) {
        this.context = context;
        this.readers = readers;
    }

    @Override
    public void start() {
        startNanos = context.clock().monotonicNanos();
        inherited = readers.topics().all().keySet().stream()
                .collect(Collectors.toMap(
                        topic -> topic,
                        topic -> readers.queues().table().latest(topic).version()));
    }

    @Override
    public void stop() {
        inherited = Map.of();
    }

    boolean mayExist(String topic) {
        return mayExist(topic, true);
    }

    /** The same without Apache RocketMQ's Java client. */
    boolean mayExistOutsideJava(String topic) {
        return mayExist(topic, false);
    }

    /** A move records the kinds of producers, so only the sends since the latest one are unknown. */
    private boolean mayExist(String topic, boolean countsJava) {
        Slots slots = readers.queues().table().latest(topic).move().to();
        return inherited.getOrDefault(topic, -1L) == slots.version()
                && (!slots.isFixed()
                        || slots.owners().contains(context.config().get().get(BrokerKeys.BROKER_NAME)))
                && (awaitsHeartbeats() || isAnyConnected(countsJava))
                && readers.hasHadMessages(topic);
    }

    /** Producers send heartbeats as often as they refresh their routes. */
    private boolean awaitsHeartbeats() {
        return context.clock().monotonicNanos() - startNanos
                < TimeUnit.SECONDS.toNanos(context.config().get().get(BrokerKeys.PERMISSION_GRACE_SECONDS));
    }

    /** Leaves out Pharos's client, and gRPC producers, whose groups have the names of their topics. */
    private boolean isAnyConnected(boolean countsJava) {
        Map<String, List<GetAllProducerInfo.Producer>> groups =
                readers.queues().clients().producersByGroup();
        Set<String> apacheJava = groups.getOrDefault(INNER_GROUP, List.of()).stream()
                .map(GetAllProducerInfo.Producer::clientId)
                .collect(Collectors.toSet());
        return groups.entrySet().stream()
                .filter(group -> !group.getKey().equals(INNER_GROUP))
                .anyMatch(group -> group.getValue().stream()
                        .anyMatch(producer -> (countsJava && apacheJava.contains(producer.clientId()))
                                || (!"JAVA".equals(producer.language())
                                        && readers.topics().find(group.getKey()) == null)));
    }
}
