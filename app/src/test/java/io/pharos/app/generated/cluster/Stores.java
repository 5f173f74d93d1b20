package io.pharos.app.generated.cluster;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.protocol.internal.roster.BrokerRoster;
import io.pharos.protocol.internal.roster.ChangeBrokerRoster;
import io.pharos.protocol.internal.roster.GetBrokerRoster;
import io.pharos.protocol.internal.roster.RosterEntry;
import java.util.List;
import java.util.function.Consumer;

/** What can happen to the store of a broker group with one running broker. Each method undoes it after running an action. */
public final class Stores {
    private final Cluster cluster;

    Stores(Cluster cluster) {
        this.cluster = cluster;
    }

    public BrokerRoster roster() {
        return BrokerRoster.decode(cluster.admin()
                .call(cluster.nameServers().get(0), new GetBrokerRoster())
                .body());
    }

    public List<String> members() {
        return roster().groups().stream()
                .filter(group -> group.state() == RosterEntry.State.MEMBER)
                .map(RosterEntry::name)
                .toList();
    }

    /** The client of a group's master, whatever its name is now. */
    public BrokerClient master(String broker) {
        return new BrokerClient(
                cluster.admin(), new BrokerRef("DefaultCluster", broker, cluster.masterAddress(broker), List.of()));
    }

    public void renamed(String broker, String name, Runnable action) {
        rename(broker, broker, name);
        action.run();
        rename(broker, name, broker);
        cluster.awaitServing(broker);
    }

    private void rename(String broker, String from, String to) {
        Node node = cluster.master(broker);
        node.stop();
        node.set("brokerName", to);
        node.start();
        Patience.until(
                "the broker has given up its former name",
                () -> !master(broker).topics().containsKey(from));
    }

    /** Stops a group during one action. The other one runs after its start, when the name servers may still refuse it. */
    public void away(String broker, Runnable meanwhile, Runnable admission) {
        Node node = cluster.master(broker);
        cluster.stop(broker);
        meanwhile.run();
        node.start();
        admission.run();
        cluster.awaitServing(broker);
    }

    public void withoutDisk(String broker, Runnable action) {
        Node node = cluster.master(broker);
        node.unmount();
        cluster.start(broker);
        action.run();
        node.revertToImage();
        cluster.start(broker);
    }

    public void withClone(String broker, String name, Runnable action) {
        Node clone = cluster.servers.addNode("brokerName=" + name);
        cluster.master(broker).cloneTo(clone);
        clone.start();
        action.run();
        discard(clone);
        Patience.until("the clone has left", () -> roster().clones().isEmpty());
    }

    /** Runs another group with an empty store, whose file has a secret for the super user. The action gets its address. */
    public void withNewStore(String name, String secret, Consumer<String> action) {
        Node node = cluster.servers.addNode("brokerName=" + name);
        node.set(
                "initAuthenticationUser",
                Settings.USERS.get("initAuthenticationUser").replace(Settings.ADMIN_SECRET, secret));
        node.start();
        Patience.until("the group has joined", () -> members().contains(name));
        action.accept(node.address());
        discard(node);
        cluster.admin()
                .call(cluster.nameServers().get(0), new ChangeBrokerRoster(name, RosterEntry.State.RETIRED, null));
    }

    private void discard(Node node) {
        node.stop();
        cluster.servers.nodes().remove(node);
    }
}
