package io.pharos.controller;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.route.Names;
import io.pharos.server.config.Settings;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The configured controllers.
 *
 * @param addresses by id; where brokers and tools reach each
 */
record Voters(String group, String self, SortedMap<String, String> addresses, int raftOffset) {
    private static final int MAX_PORT = 65_535;

    /** Throws {@link IllegalArgumentException} with the key and the remedy. */
    static Voters of(Settings config) {
        SortedMap<String, String> addresses = new TreeMap<>();
        int offset = config.whole(ControllerKeys.RAFT_PORT_OFFSET);
        for (String peer : config.list(ControllerKeys.PEERS)) {
            String[] parts = peer.split("-", 2);
            if (parts.length < 2 || !parts[0].matches("\\w+") || Names.addressProblem(parts[1]) != null) {
                throw new IllegalArgumentException("controllerDLegerPeers: [" + Quoted.bounded(peer)
                        + "] is not id-host:port, such as n0-10.0.0.1:9878");
            }
            if (addresses.containsValue(parts[1]) || addresses.put(parts[0], parts[1]) != null) {
                throw new IllegalArgumentException(
                        "controllerDLegerPeers: the id or address of " + peer + " occurs twice");
            }
            if (portOf(parts[1]) + offset > MAX_PORT) {
                throw new IllegalArgumentException("the Raft port of " + peer + " would be above " + MAX_PORT
                        + "; lower controllerRaftPortOffset");
            }
        }
        String self = config.get(ControllerKeys.SELF_ID);
        if (!addresses.containsKey(self)) {
            throw new IllegalArgumentException("enableControllerInNamesrv=true needs controllerDLegerPeers, and one of"
                    + " its ids " + addresses.keySet() + " as controllerDLegerSelfId"
                    + (addresses.isEmpty()
                            ? ". jRaft is not supported: list the addresses of jRaftControllerRPCAddr in"
                                    + " controllerDLegerPeers instead, as n0-host:port;n1-host:port"
                            : ""));
        }
        return new Voters(config.get(ControllerKeys.GROUP), self, addresses, offset);
    }

    private static int portOf(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    boolean hasRaftPort(String address) {
        return portOf(address) + raftOffset <= MAX_PORT;
    }

    String address(String id) {
        return Objects.requireNonNull(addresses.get(id), id);
    }

    int port() {
        return portOf(address(self));
    }

    int raftPort() {
        return port() + raftOffset;
    }

    String raftAddress(String id) {
        String address = address(id);
        return address.substring(0, address.lastIndexOf(':') + 1) + (portOf(address) + raftOffset);
    }

    List<String> others() {
        return addresses.keySet().stream().filter(id -> !id.equals(self)).toList();
    }

    /** As Apache RocketMQ's tools show them. */
    String peers() {
        return addresses.entrySet().stream()
                .map(peer -> peer.getKey() + ":" + peer.getValue() + ";")
                .collect(Collectors.joining());
    }

    /** What all voters must agree on. */
    String configuration() {
        return "group " + group + ", peers " + peers() + " Raft port offset " + raftOffset;
    }
}
