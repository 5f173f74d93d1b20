package io.pharos.app.generated.cluster;

import io.pharos.admin.internal.cluster.Roster;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** A name server, and broker groups of one broker each. */
final class SingleBrokers extends Cluster {
    private final SortedMap<String, Node> nodes = new TreeMap<>();

    SingleBrokers(Servers servers) {
        super(servers);
        servers.start(layout -> layout);
        start("a");
        if (outage() == Outage.SLAVE) {
            Node slave = servers.addNode("brokerName=a brokerId=1 brokerRole=SLAVE");
            slave.start();
            loseSlave(slave);
        }
    }

    @Override
    public List<String> brokers() {
        return List.copyOf(nodes.keySet());
    }

    @Override
    Node master(String broker) {
        Node node = nodes.get(broker);
        return node != null && node.isRunning() ? node : null;
    }

    @Override
    public void start(String broker) {
        nodes.computeIfAbsent(broker, name -> servers.addNode("brokerName=" + name))
                .start();
        awaitServing(broker);
    }

    @Override
    public void stop(String broker) {
        nodes.get(broker).stop();
        Patience.until(
                "group " + broker + " has left the routes",
                () -> Roster.read(admin()).views().values().stream()
                        .noneMatch(view -> view.brokers().containsKey(broker)));
    }

    @Override
    public void discard(String broker) {
        servers.nodes().remove(nodes.remove(broker));
        Directories.delete(servers.tierOf(broker));
    }

    /** A power failure, before which nothing more was flushed. */
    @Override
    public void losing(String broker, Runnable action) {
        Node node = master(broker);
        node.takeImage();
        action.run();
        node.revertToImage();
        start(broker);
    }
}
