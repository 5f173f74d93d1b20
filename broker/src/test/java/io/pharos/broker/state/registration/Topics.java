package io.pharos.broker.state.registration;

import io.pharos.protocol.broker.TopicTable;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The state of a broker that is registered: with the system topics, like every broker's. Thread-safe. */
final class Topics implements Supplier<BrokerState> {
    static final String CLUSTER = "c";
    static final String BROKER = "b";
    private static final List<String> SYSTEM =
            List.of("SELF_TEST_TOPIC", "BenchmarkTest", "OFFSET_MOVED_EVENT", "SCHEDULE_TOPIC_XXXX", CLUSTER, BROKER);

    private final Map<String, TopicConfig> topics = new TreeMap<>();
    private int permission = 6;
    private long counter;

    Topics() {
        SYSTEM.forEach(name -> put(topic(name, 6)));
    }

    static TopicConfig topic(String name, int permission) {
        return new TopicConfig(name, 4, 4, permission, 0, false, "SINGLE_TAG", Map.of());
    }

    synchronized void put(TopicConfig topic) {
        topics.put(topic.name(), topic);
        counter++;
    }

    synchronized void remove(String name) {
        topics.remove(name);
        counter++;
    }

    synchronized void permission(int value) {
        permission = value;
    }

    @Override
    public synchronized BrokerState get() {
        return new BrokerState(
                new TopicTable(new DataVersion(0, 1_700_000_000_000L, counter), new TreeMap<>(topics), new TreeMap<>()),
                permission);
    }
}
