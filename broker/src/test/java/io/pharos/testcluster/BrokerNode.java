package io.pharos.testcluster;

import io.pharos.base.Clock;
import io.pharos.broker.Broker;
import io.pharos.broker.BrokerProbe;
import io.pharos.broker.config.BrokerConfig;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A broker of a {@link TestCluster}. */
public final class BrokerNode extends ServerNode<Broker> {
    private static final int DEFAULT_PORT = 10_911;

    private final TestCluster cluster;
    private final String region;
    private volatile Factory factory = Broker::start;

    /** Starts a broker, for example with a further feature. */
    public interface Factory {
        Broker start(BrokerConfig config, Clock clock) throws IOException;
    }

    BrokerNode(TestCluster cluster, String name, Host host, String region) {
        super(name, host, DEFAULT_PORT, "storePathRootDir");
        this.cluster = cluster;
        this.region = region;
    }

    /** Replaces {@link Broker#start} for all later starts. */
    public void setFactory(Factory value) {
        factory = value;
    }

    @Override
    Broker create(Map<String, String> flags, Clock clock) throws Exception {
        return factory.start(BrokerConfig.reader().flags(flags).build(), clock);
    }

    /** The configuration that a start with these overrides would use. */
    public BrokerConfig config(String... more) throws Exception {
        return BrokerConfig.reader().flags(flags(more)).build();
    }

    /** The name of its broker group. */
    public String brokerName() {
        return setting("brokerName");
    }

    /** Empty in a cluster without regions. */
    public String region() {
        return region;
    }

    /** Lets the controllers of its region decide its role, from the next start on. */
    public void enableControllerMode() {
        set("enableControllerMode=true", "controllerAddr=" + cluster.controllerAddr(region));
    }

    /** Also waits until a controller has given it an id or, without controllers, until it is registered. */
    @Override
    public Broker start(String... more) throws Exception {
        Broker broker = launch(more);
        if (Boolean.parseBoolean(setting("enableControllerMode"))) {
            Polling.until(() -> probe().replicaId() == 0 ? Optional.of(this + " has no replica id") : Optional.empty());
        } else {
            awaitRegistered();
        }
        return broker;
    }

    /** Waits until each of its name servers has accepted its registration, except those that the test has stopped. */
    public void awaitRegistered() {
        Polling.until(() -> {
            List<String> registered = probe().registeredWith();
            return Stream.of(setting("namesrvAddr").split(";", -1))
                    .filter(address -> !address.isEmpty() && !registered.contains(address))
                    .filter(address -> !cluster.isStoppedNameServer(address))
                    .findFirst()
                    .map(address -> this + " is not registered with " + address);
        });
    }

    /** Whether it runs as the master of its group. */
    public boolean isMaster() {
        return isRunning() && probe().isMaster();
    }

    /** Reads the running broker's state. */
    public BrokerProbe probe() {
        return new BrokerProbe(server());
    }
}
