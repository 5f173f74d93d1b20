package io.pharos.interop.replica;

import io.pharos.interop.replica.Cluster.Machine;
import io.pharos.interop.replica.Inspector.Position;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Plain, ordered, delayed, timed and transactional messages, and a push consumer. */
final class MessageLoad implements Load {
    final History history;
    private final Inspector inspector;

    /** The messages that retention has deleted. */
    private final Map<Position, String> expired = new HashMap<>();

    MessageLoad(Cluster cluster) {
        inspector = cluster.inspector;
        inspector.createTopic(Inspector.TOPIC);
        history = new History(cluster.nameServers, List.of(History.Kind.values()));
    }

    @Override
    public void resume() {
        history.resume();
    }

    @Override
    public void pause() throws InterruptedException {
        history.halt();
    }

    @Override
    public long acknowledged() {
        return history.acknowledged();
    }

    @Override
    public void assertDelivered() {
        history.assertAllConsumed();
    }

    @Override
    public void assertStored(Machine replica) {
        Map<Position, String> stored = new HashMap<>(expired);
        stored.putAll(inspector.messages(replica.address()));
        history.check(stored);
    }

    @Override
    public void beforeRetention(Machine master) {
        expired.putAll(inspector.messages(master.address()));
    }

    @Override
    public void close() {
        history.close();
    }
}
