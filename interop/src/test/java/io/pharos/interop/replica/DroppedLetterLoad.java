package io.pharos.interop.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.interop.admin.Fixtures;
import io.pharos.interop.replica.Cluster.Machine;
import io.pharos.protocol.internal.group.DropDeadLetters;
import io.pharos.protocol.route.Names;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Stores dead letters, and drops every second one. */
final class DroppedLetterLoad extends SteppedLoad {
    private static final String GROUP = "dropping";
    private static final String TOPIC = Names.DEAD_LETTERS + GROUP;

    private final Cluster cluster;
    private final Set<String> kept = ConcurrentHashMap.newKeySet();
    private final Set<String> dropped = ConcurrentHashMap.newKeySet();

    DroppedLetterLoad(Clients clients) {
        super(Duration.ofSeconds(1));
        cluster = clients.cluster;
        cluster.inspector.createTopic(TOPIC, Map.of());
    }

    @Override
    void step(long number) {
        BrokerClient master = cluster.inspector.broker(cluster.inspector.routedMaster());
        Fixtures.send(master, TOPIC, "kept-" + number, Map.of());
        kept.add("kept-" + number);
        long offset =
                Fixtures.send(master, TOPIC, "dropped-" + number, Map.of()).queueOffset();
        master.call(new DropDeadLetters(GROUP, 0, List.of(offset)));
        dropped.add("dropped-" + number);
    }

    @Override
    public void beforeRetention(Machine master) {
        kept.clear();
    }

    @Override
    public void assertStored(Machine replica) {
        assertThat(cluster.inspector.records(replica.address(), TOPIC))
                .as("dead letters on %s", replica)
                .map(record -> UTF_8.decode(record.body()).toString())
                .containsAll(kept)
                .doesNotContainAnyElementsOf(dropped);
    }
}
