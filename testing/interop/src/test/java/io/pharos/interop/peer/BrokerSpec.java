package io.pharos.interop.peer;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The launch parameters of a broker.
 *
 * @param kind the implementation
 * @param name the broker's name
 * @param id its id, 0 for a master
 * @param nameServers addresses joined by semicolons
 * @param options further configuration keys, which override the lab's
 * @param namespace the network namespace that it runs in; null for this host
 */
public record BrokerSpec(
        Broker.Kind kind,
        String name,
        long id,
        String nameServers,
        Map<String, String> options,
        @Nullable NetworkNamespace namespace) {
    /** A master of release 5.5.0 without further options. */
    public static BrokerSpec master(String name, String nameServers) {
        return new BrokerSpec(Broker.Kind.STOCK, name, 0, nameServers, Map.of(), null);
    }

    /** The same broker with one more option. */
    public BrokerSpec with(String key, String value) {
        Map<String, String> all = new LinkedHashMap<>(options);
        all.put(key, value);
        return new BrokerSpec(kind, name, id, nameServers, all, namespace);
    }

    /** The same broker of another kind. */
    public BrokerSpec as(Broker.Kind other) {
        return new BrokerSpec(other, name, id, nameServers, options, namespace);
    }

    /** A slave of the same group. */
    public BrokerSpec slave(long slaveId) {
        return new BrokerSpec(kind, name, slaveId, nameServers, options, namespace);
    }

    /** The same broker in a network namespace. */
    public BrokerSpec on(NetworkNamespace there) {
        return new BrokerSpec(kind, name, id, nameServers, options, there);
    }

    /** The host that it registers. */
    String host() {
        String otherwise = namespace == null ? "127.0.0.1" : namespace.itsAddress();
        return options.getOrDefault("brokerIP1", otherwise);
    }
}
