package io.pharos.app;

import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.nameserver.config.NameServerKeys;
import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.ServerKeys;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The ports and directories of {@code pharos standalone --replicas}. Nodes count from 1.
 *
 * @param host at which the nodes reach each other
 * @param nameServerPort of the first node
 * @param brokerPort of the first node
 */
record NodeLayout(int nodes, String host, int nameServerPort, int brokerPort, Path directory) {
    private static final int STRIDE = 10;
    private static final int CONTROLLER_OFFSET = 2;
    private static final int MAX_PORT = 65_535;
    private static final Pattern LAST_PORT = Pattern.compile("\\d+(?=\\s*(;|$))");

    /** Whether every node has valid, fixed ports. */
    boolean fits() {
        return Math.min(nameServerPort, brokerPort) > 0
                && Math.max(nameServerPort, brokerPort) + STRIDE * nodes <= MAX_PORT;
    }

    Path directory(int node) {
        return directory.resolve("node-" + node);
    }

    String nameServer(int node) {
        return address(port(nameServerPort, node));
    }

    int brokerPort(int node) {
        return port(brokerPort, node);
    }

    int defaultGrpcPort(int node) {
        return port(StandaloneGrpc.DEFAULT_PORT, node);
    }

    int defaultHttpPort(int node) {
        return port(StandaloneHttp.DEFAULT_PORT, node);
    }

    String nameServers() {
        return all(this::nameServer);
    }

    /** The settings of one node: those of the whole cluster, with its own ports and directories. */
    StandaloneConfig configOf(int node, StandaloneConfig cluster, BrokerConfig broker, NameServerConfig nameServer) {
        String prefix = StandaloneConfig.NAME_SERVER_PREFIX;
        Path store = directory(node).resolve("broker");
        Map<String, String> flags = new HashMap<>(cluster.flags());
        flags.put("listenPort", Integer.toString(brokerPort(node)));
        flags.put("metricsPort", optionalPort(broker.whole(ServerKeys.METRICS_PORT), node));
        for (ConfigKey<Long> key :
                List.of(BrokerKeys.GRPC_SERVER_PORT, BrokerKeys.GRPC_ADVERTISED_PORT, BrokerKeys.HTTP_SERVER_PORT)) {
            if (broker.isSet(key)) {
                flags.put(key.name(), optionalPort(broker.whole(key), node));
            }
        }
        for (ConfigKey<String> key : List.of(BrokerKeys.ADVERTISED_ADDRESSES, BrokerKeys.GRPC_ADVERTISED_ADDRESSES)) {
            flags.put(key.name(), withPorts(broker.get(key), node));
        }
        flags.put(prefix + "networkListeners", withPorts(nameServer.get(NameServerKeys.NETWORK_LISTENERS), node));
        flags.put("storePathRootDir", store.toString());
        flags.put("storePathCommitLog", store.resolve("commitlog").toString());
        flags.put("enableControllerMode", "true");
        flags.put("controllerAddr", all(this::controller));
        flags.put(prefix + "listenPort", Integer.toString(port(nameServerPort, node)));
        flags.put(prefix + "metricsPort", optionalPort(nameServer.whole(ServerKeys.METRICS_PORT), node));
        flags.put(prefix + "dataDir", directory(node).resolve("nameserver").toString());
        flags.put(prefix + "enableControllerInNamesrv", "true");
        flags.put(prefix + "controllerDLegerPeers", all(peer -> "n" + peer + "-" + controller(peer)));
        flags.put(prefix + "controllerDLegerSelfId", "n" + node);
        flags.put(prefix + "controllerRaftPortOffset", "1");
        return new StandaloneConfig(cluster.file(), flags, directory(node));
    }

    /** Moves the port at the end of each entry of a list to that of a node. */
    private static String withPorts(String list, int node) {
        return LAST_PORT.matcher(list).replaceAll(port -> optionalPort(Integer.parseInt(port.group()), node));
    }

    private static String optionalPort(int first, int node) {
        return Integer.toString(first > 0 ? port(first, node) : first);
    }

    private String controller(int node) {
        return address(port(nameServerPort, node) + CONTROLLER_OFFSET);
    }

    private String address(int port) {
        return host + ":" + port;
    }

    private static int port(int first, int node) {
        return first + STRIDE * (node - 1);
    }

    private String all(IntFunction<String> address) {
        return IntStream.rangeClosed(1, nodes).mapToObj(address).collect(Collectors.joining(";"));
    }
}
