package io.pharos.interop.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.interop.admin.Fixtures;
import io.pharos.interop.replica.Cluster.Machine;
import io.pharos.protocol.internal.group.DropDeadLetters;
import io.pharos.protocol.internal.group.GetResentLetters;
import io.pharos.protocol.internal.group.MarkResentLetters;
import io.pharos.protocol.route.Names;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Stores dead letters, drops every second one, and marks the others as resent. */
final class DroppedLetterLoad extends SteppedLoad {
    private static final String GROUP = "dropping";
    private static final String TOPIC = Names.DEAD_LETTERS + GROUP;

    private final Cluster cluster;
    private final Set<String> kept = ConcurrentHashMap.newKeySet();
    private final Set<String> dropped = ConcurrentHashMap.newKeySet();
    private final Set<Long> resent = ConcurrentHashMap.newKeySet();

    DroppedLetterLoad(Clients clients) {
        super(Duration.ofSeconds(1));
        cluster = clients.cluster;
        cluster.inspector.createTopic(TOPIC, Map.of());
    }

    @Override
    void step(long number) {
        BrokerClient master = cluster.inspector.broker(cluster.inspector.routedMaster());
        long keptAt = Fixtures.send(master, TOPIC, "kept-" + number, Map.of()).queueOffset();
        kept.add("kept-" + number);
        long offset =
                Fixtures.send(master, TOPIC, "dropped-" + number, Map.of()).queueOffset();
        master.call(new DropDeadLetters(GROUP, 0, List.of(offset)));
        dropped.add("dropped-" + number);
        master.call(new MarkResentLetters(GROUP, 0, List.of(keptAt)));
        resent.add(keptAt);
    }

    @Override
    public void beforeRetention(Machine master) {
        kept.clear();
        resent.clear();
    }

    @Override
    public void assertStored(Machine replica) {
        assertThat(cluster.inspector.records(replica.address(), TOPIC))
                .as("dead letters on %s", replica)
                .map(record -> UTF_8.decode(record.body()).toString())
                .containsAll(kept)
                .doesNotContainAnyElementsOf(dropped);
        BrokerClient broker = cluster.inspector.broker(replica.address());
        assertThat(broker.read(new GetResentLetters(GROUP, 0), GetResentLetters::decodeOffsets))
                .as("resent letters on %s", replica)
                .containsAll(resent);
    }
}
