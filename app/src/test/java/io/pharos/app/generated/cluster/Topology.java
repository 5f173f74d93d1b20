package io.pharos.app.generated.cluster;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/** The servers that a program runs on. */
public enum Topology {
    SINGLE,
    /** Broker group b can join, stop and return. */
    TWO_GROUPS,
    ELECTED,
    TWO_REGIONS;

    /** The names of the broker groups. Only the first runs at the start. */
    public List<String> brokers() {
        return this == TWO_GROUPS ? List.of("a", "b") : List.of("a");
    }

    /** Starts the servers in a new directory, which closing the cluster deletes. */
    public Cluster start(Path directory, Outage outage, Map<String, String> brokerSettings, LongSupplier wallMillis) {
        Servers servers = new Servers(directory, outage, brokerSettings, wallMillis);
        try {
            return switch (this) {
                case SINGLE, TWO_GROUPS -> new SingleBrokers(servers);
                case ELECTED -> new ElectedGroup(servers);
                case TWO_REGIONS -> new TwoRegions(servers);
            };
        } catch (RuntimeException failure) {
            servers.close();
            throw failure;
        }
    }
}
