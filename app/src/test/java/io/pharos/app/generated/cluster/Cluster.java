package io.pharos.app.generated.cluster;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.route.ClusterInfo;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Real servers in this process, and what can happen to their machines. Each method returns once they serve again. */
public abstract class Cluster implements AutoCloseable {
    final Servers servers;

    Cluster(Servers servers) {
        this.servers = servers;
    }

    public AdminClient admin() {
        return servers.admin();
    }

    public Outage outage() {
        return servers.outage();
    }

    /** The addresses of the name servers that run. */
    public List<String> nameServers() {
        return servers.nameServers();
    }

    /** That of the super user; null if the brokers have no users. */
    public Credential credential() {
        return servers.credential();
    }

    /** Whether the brokers were started with these {@link Settings}. */
    public boolean has(Map<String, String> settings) {
        return servers.has(settings);
    }

    /** Opens a master's gRPC port if it is not open yet. */
    public int grpcPort(String broker) {
        return master(broker).grpcPort();
    }

    /** Opens the HTTP ports of the replicas of a group that serve clients, if they are not open yet. */
    public List<Integer> httpPorts(String broker) {
        return List.of(master(broker).httpPort());
    }

    /** The broker groups that have joined, running or not. */
    public List<String> brokers() {
        return List.of("a");
    }

    public List<String> running() {
        return brokers().stream().filter(broker -> master(broker) != null).toList();
    }

    public String masterAddress(String broker) {
        return master(broker).address();
    }

    /** The addresses of all replicas of a group that consumers can read from. */
    public List<String> readableReplicas(String broker) {
        return List.of(masterAddress(broker));
    }

    /** Brings the background work of all masters to an end. */
    public void settle() {
        servers.nodes().forEach(Node::settle);
    }

    /** Lets the masters expire the messages of topics with a retention of their own. */
    public void expire() {
        running().forEach(broker -> master(broker).broker().expire());
    }

    /** Uploads a group's log to tiered storage. */
    public void upload(String broker) {
        master(broker).broker().upload();
    }

    /** Lets the second pass for which the masters wait for the last commits of a consumer that has left. */
    public void awaitLastCommits() {
        running().forEach(broker -> master(broker).skip(Duration.ofSeconds(1)));
    }

    /** Lets real time pass for a master. */
    public void idle(String broker, Duration time) {
        master(broker).idle(time);
        // To the broker, that looks like a freeze.
        Patience.until(
                "the broker admits its users",
                () -> !info(master(broker), "commitLogMaxOffset").isEmpty());
    }

    /** Stops a group's master, cleanly or as {@code kill -9} would, and starts it again. */
    public void restart(String broker, boolean crash) {
        Node node = master(broker);
        if (crash) {
            if (has(Settings.TIER)) {
                // The image lacks the tier, so the broker must have nothing left to write there, such as its first
                // claim.
                upload(broker);
            }
            node.takeImage();
            node.revertToImage();
        } else {
            node.stop();
        }
        node.start();
        awaitServing(broker);
    }

    public Stores stores() {
        return new Stores(this);
    }

    /** Moves the master role to another replica or region, without a loss. */
    public void moveMaster() {
        throw new UnsupportedOperationException("this topology has no other replica");
    }

    /** Starts a broker group, which joins the cluster if it is new. */
    public void start(String broker) {
        throw new UnsupportedOperationException("this topology has one broker group");
    }

    public void stop(String broker) {
        throw new UnsupportedOperationException("this topology has one broker group");
    }

    /** Deletes all that a stopped group has stored. It is new when it starts again. */
    public void discard(String broker) {
        throw new UnsupportedOperationException("this topology has one broker group");
    }

    /** Runs an action, and then a disaster that loses all that a group has stored since the action began. */
    public void losing(String broker, Runnable action) {
        throw new UnsupportedOperationException("this topology loses nothing");
    }

    /** Sends again what the last {@link #losing} has lost, as {@code pharos mirror recover --resend} does. */
    public void recover() {
        throw new UnsupportedOperationException("this topology saves nothing");
    }

    /** Whether the disaster of {@link #losing} ends with the promotion of another region. */
    public boolean hasStandby() {
        return false;
    }

    /** Null while the group has none. */
    Node master(String broker) {
        return servers.nodes().stream().filter(Node::isMaster).findFirst().orElse(null);
    }

    /** Waits until a group has a master that every name server knows. */
    void awaitServing(String broker) {
        Patience.until("group " + broker + " is in the routes", () -> {
            Map<String, ClusterInfo> views = Roster.read(admin()).views();
            return views.keySet().containsAll(nameServers())
                    && views.values().stream()
                            .allMatch(view -> masterAddress(broker)
                                    .equals(view.brokers()
                                            .get(broker)
                                            .addresses()
                                            .get(0L)));
        });
    }

    /** Stops a slave for good, once the name servers have it. */
    void loseSlave(Node slave) {
        awaitListed(slave, true);
        slave.stop();
        servers.nodes().remove(slave);
        awaitListed(slave, false);
    }

    private void awaitListed(Node node, boolean isListed) {
        Patience.until(
                "the slave has come or gone",
                () -> Roster.read(admin()).views().values().stream()
                        .allMatch(
                                view -> view.brokers().get("a").addresses().containsValue(node.address()) == isListed));
    }

    /** An entry of a broker's runtime info; empty if it has none. */
    String info(Node node, String key) {
        return new BrokerClient(admin(), new BrokerRef("DefaultCluster", "a", node.address(), List.of()))
                .runtime()
                .stats()
                .values()
                .getOrDefault(key, "");
    }

    /** Those of group a. */
    List<Node> replicas() {
        return servers.nodes();
    }

    /** Waits until all running replicas follow the master, and have its whole log. */
    void awaitReplicated() {
        Patience.until(
                "the replicas are in sync",
                () -> replicas().stream()
                        .filter(Node::isRunning)
                        .allMatch(node -> node.logEnd() == master("a").logEnd()
                                && info(node, "pharosReplicationProblem").isEmpty()));
    }

    @Override
    public void close() {
        servers.close();
    }
}
