package io.pharos.nameserver.network;

import io.pharos.nameserver.kv.KvStore;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.remoting.Connection;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The addresses of servers in the other networks. Those that brokers advertise are in the key-value store, with a namespace for
 * each network, so that they are known as soon as the routes are restored after a restart. Thread-safe.
 */
public final class AddressAliases {
    private static final Logger LOG = LoggerFactory.getLogger(AddressAliases.class);
    private static final String NAMESPACE_PREFIX = "PHAROS_NETWORK_";

    private final NetworkSettings settings;
    private final KvStore kv;

    public AddressAliases(NetworkSettings settings, KvStore kv) {
        this.settings = settings;
        this.kv = kv;
    }

    /** Null for the servers' own network. */
    public @Nullable String networkOf(Connection caller) {
        return settings.networksByPort().isEmpty()
                ? null
                : settings.networksByPort().get(caller.localPort());
    }

    /** A server without an alias keeps its own address. */
    public String in(String network, String address) {
        return kv.get(NAMESPACE_PREFIX + network, address)
                .orElseGet(() -> configured(network).getOrDefault(address, address));
    }

    /** All aliases of a network, by the servers' own addresses. */
    public Map<String, String> in(String network) {
        Map<String, String> all = new TreeMap<>(configured(network));
        all.putAll(advertised(network));
        return all;
    }

    private Map<String, String> configured(String network) {
        return settings.aliases().getOrDefault(network, Map.of());
    }

    private Map<String, String> advertised(String network) {
        return kv.namespace(NAMESPACE_PREFIX + network).orElse(Map.of());
    }

    /** An address, and all others that have one of the aliases in a registration's {@code field}. */
    public Set<String> sharingAnAlias(String address, @Nullable String field) {
        Set<String> all = new HashSet<>(Set.of(address));
        settings.networksByPort()
                .values()
                .forEach(network -> all.addAll(othersWith(network, parse(field).get(network), address)));
        return all;
    }

    /** Whether {@link #store} would change nothing. {@code field} is that of the registration, or null. */
    public boolean isStored(String address, @Nullable String field) {
        return settings.networksByPort().values().stream()
                .allMatch(network -> Objects.equals(
                        advertised(network).get(address), parse(field).get(network)));
    }

    /**
     * Blocks on disk I/O. A failure is only logged, so that the broker serves its own network; its next registration tries again.
     *
     * @param groupAt the broker group that has a replica at an address; null for none
     * @throws RequestFailed if another group has one of the aliases, because clients would take that group for this one
     */
    public synchronized void store(
            String group, String address, @Nullable String field, Function<String, @Nullable String> groupAt) {
        for (String network : settings.networksByPort().values()) {
            String alias = parse(field).get(network);
            for (String other : othersWith(network, alias, address)) {
                String owner = groupAt.apply(other);
                if (owner != null && !owner.equals(group)) {
                    throw new RequestFailed(
                            ResponseCode.SYSTEM_ERROR,
                            "advertisedAddresses has an address of broker group " + Quoted.bounded(owner)
                                    + " in network " + network + "; choose another one, or remove that group first");
                }
            }
        }
        try {
            for (String network : settings.networksByPort().values()) {
                storeIn(network, address, parse(field).get(network), groupAt);
            }
        } catch (IOException failure) {
            LOG.error(
                    "advertised addresses not stored, other networks cannot reach the broker address=[{}]",
                    address,
                    failure);
        }
    }

    private void storeIn(
            String network, String address, @Nullable String alias, Function<String, @Nullable String> groupAt)
            throws IOException {
        String namespace = NAMESPACE_PREFIX + network;
        if (alias == null) {
            kv.delete(namespace, address);
            return;
        }
        kv.put(namespace, address, alias);
        // A container that returns with another IP address would leave an entry each time.
        for (String other : othersWith(network, alias, address)) {
            if (groupAt.apply(other) == null) {
                kv.delete(namespace, other);
            }
        }
    }

    private List<String> othersWith(String network, @Nullable String alias, String address) {
        return advertised(network).entrySet().stream()
                .filter(other ->
                        other.getValue().equals(alias) && !other.getKey().equals(address))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static Map<String, String> parse(@Nullable String field) {
        try {
            return field == null ? Map.of() : Networks.addresses(field);
        } catch (IllegalArgumentException malformed) {
            throw new RequestFailed(ResponseCode.SYSTEM_ERROR, Networks.ADDRESSES + ": " + malformed.getMessage());
        }
    }
}
