package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.base.Clock;
import io.pharos.interop.replica.Cluster.Machine;
import io.pharos.protocol.broker.DeleteGroup;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.route.TopicConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Creates, changes and deletes topics and groups, and changes run-time settings. */
final class MetadataLoad extends SteppedLoad {
    private static final String BUSY_KEY = "maxTransferCountOnMessageInDisk";
    private static final String QUIET_KEY = "fileReservedTime";

    private final Cluster cluster;

    /** Whether a topic and a group of a name exist. A name is missing while the outcome of a change is unknown. */
    private final Map<String, Boolean> exists = new ConcurrentHashMap<>();

    private long reservedHours = 72;

    MetadataLoad(Clients clients) {
        super(Duration.ofMillis(500));
        cluster = clients.cluster;
    }

    @Override
    void step(long number) {
        BrokerClient master = cluster.inspector.broker(cluster.inspector.routedMaster());
        String name = "changing-" + number;
        master.putTopic(topic(name, 1));
        master.putTopic(topic(name, 2));
        master.putGroup(GroupConfig.of(name));
        master.commit(name, name, 0, 0);
        exists.put(name, true);
        String old = "changing-" + (number - 10);
        if (number % 8 != 0 && exists.remove(old) != null) {
            // As a command for a cluster of several groups, so that the replicas keep a catalog.
            ChangeTag tag = new ChangeTag(
                    ChangeTag.stampAt(Clock.system().wallMillis(), 0),
                    "load",
                    ChangeTag.Mode.UPDATE,
                    null,
                    List.of(),
                    false);
            master.call(tag.addTo(new DeleteTopicInBroker(old)));
            master.call(new DeleteGroup(old, true));
            exists.put(old, false);
        }
        master.updateConfig(Map.of(BUSY_KEY, Long.toString(32 + number % 1_000)));
    }

    private static TopicConfig topic(String name, int queues) {
        return new TopicConfig(name, queues, queues, 6, 0, false, "SINGLE_TAG", Map.of());
    }

    @Override
    public void betweenFaults(Machine master) {
        Inspector.eventually("the setting from before the fault").untilAsserted(() -> assertSetting(master));
        reservedHours++;
        Inspector.eventually("a change of settings")
                .untilAsserted(() -> cluster.client(cluster.awaitRepaired())
                        .updateConfig(Map.of(QUIET_KEY, Long.toString(reservedHours))));
    }

    private void assertSetting(Machine replica) {
        assertThat(cluster.client(replica).config().number(QUIET_KEY))
                .as("%s on %s", QUIET_KEY, replica)
                .isEqualTo(reservedHours);
    }

    @Override
    public void assertStored(Machine replica) {
        assertSetting(replica);
        Map<String, TopicConfig> topics = cluster.client(replica).topics();
        Map<String, GroupConfig> groups = cluster.client(replica).groups();
        exists.forEach((name, expected) -> {
            assertThat(topics.get(name)).as("topic %s", name).isEqualTo(expected ? topic(name, 2) : null);
            assertThat(groups.containsKey(name)).as("group %s exists", name).isEqualTo(expected);
        });
    }
}
