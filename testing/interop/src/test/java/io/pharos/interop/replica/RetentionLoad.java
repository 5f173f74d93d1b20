package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicChange;
import io.pharos.interop.replica.Cluster.Machine;
import io.pharos.protocol.internal.storage.GetStorageStatus;
import io.pharos.protocol.internal.storage.ReserveTime;
import io.pharos.protocol.internal.storage.StorageStatus;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Changes the retention of a few topics. No message of the run gets old enough to expire. */
final class RetentionLoad extends SteppedLoad {
    private static final int TOPICS = 4;

    private final Cluster cluster;

    /** The confirmed hours. A topic is absent while a change of it has an unknown result. */
    private final Map<String, Long> confirmed = new ConcurrentHashMap<>();

    RetentionLoad(Clients clients) {
        super(Duration.ofSeconds(1));
        cluster = clients.cluster;
    }

    @Override
    void step(long number) {
        BrokerClient master = cluster.inspector.broker(cluster.inspector.routedMaster());
        String topic = "retained-" + number % TOPICS;
        // Below the broker's retention, so a value shows only if it is active.
        long hours = 1 + number % 47;
        confirmed.remove(topic);
        master.putTopic(new TopicChange(1, 1, null, null, Map.of(ReserveTime.ATTRIBUTE, Long.toString(hours)))
                .applyTo(TopicAdmin.defaults(topic)));
        confirmed.put(topic, hours);
    }

    static Map<String, Long> read(BrokerClient broker) {
        return broker
                .read(new GetStorageStatus(null, GetStorageStatus.MAX_TOPICS), StorageStatus::decode)
                .topics()
                .stream()
                .filter(topic -> topic.name().startsWith("retained-"))
                .collect(Collectors.toMap(StorageStatus.Topic::name, StorageStatus.Topic::retentionHours));
    }

    @Override
    public void assertStored(Machine replica) {
        assertThat(read(cluster.client(replica))).as("retention on %s", replica).containsAllEntriesOf(confirmed);
    }
}
