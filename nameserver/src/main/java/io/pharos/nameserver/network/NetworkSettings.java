package io.pharos.nameserver.network;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.network.AdvertisedHosts;
import io.pharos.protocol.internal.network.Networks;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The networks that a name server serves besides its own.
 *
 * @param networksByPort a caller belongs to the network of the port that it has connected to
 * @param aliases for each network, the configured aliases of servers that advertise none
 */
public record NetworkSettings(Map<Integer, String> networksByPort, Map<String, Map<String, String>> aliases) {
    public static final NetworkSettings NONE = new NetworkSettings(Map.of(), Map.of());

    private static final int MAX_PORT = 65_535;

    /** Parses the values of both keys. Throws {@link IllegalArgumentException} with a message that names the key. */
    public static NetworkSettings parse(String listeners, String aliases, int listenPort) {
        Map<Integer, String> networks = new HashMap<>();
        try {
            Networks.byNetwork(listeners).forEach((network, text) -> {
                int port = text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : 0;
                if (port < 1 || port > MAX_PORT || port == listenPort || networks.put(port, network) != null) {
                    throw new IllegalArgumentException("the network " + network + " needs a port of its own from 1 to "
                            + MAX_PORT + ", not [" + Quoted.bounded(text) + "]");
                }
            });
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException("networkListeners: " + invalid.getMessage(), invalid);
        }
        try {
            return new NetworkSettings(Map.copyOf(networks), parseAliases(aliases, networks));
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException("networkAliases: " + invalid.getMessage(), invalid);
        }
    }

    private static Map<String, Map<String, String>> parseAliases(String list, Map<Integer, String> networks) {
        Map<String, Map<String, String>> aliases = new HashMap<>();
        Networks.pairs(list).forEach((key, alias) -> {
            String[] parts = key.split("/", 2);
            if (parts.length != 2 || !networks.containsValue(parts[0])) {
                throw new IllegalArgumentException(
                        "[" + Quoted.bounded(key) + "] must be NETWORK/HOST:PORT, with a network of networkListeners");
            }
            Networks.requireAddress(parts[1]);
            AdvertisedHosts.requireAddress(alias);
            aliases.computeIfAbsent(parts[0], network -> new TreeMap<>()).put(parts[1], alias);
        });
        return Map.copyOf(aliases);
    }
}
