package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.Subnet;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.testkit.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Three machines, each with a name server, a controller and a broker. The master's machine fails again and again. */
class FailoverFaultsTest {
    private static final Logger LOG = LoggerFactory.getLogger(FailoverFaultsTest.class);
    private static final int ROUNDS = Integer.getInteger("failovers", Boolean.getBoolean("long.runs") ? 200 : 3);
    private static final int HOSTS = 3;
    private static final String PARKED = "parked";

    private enum Fault {
        KILL,
        FREEZE,
        /** Clients still reach the master, but its packets to the other machines are lost. */
        CUT_FROM_PEERS,
        ISOLATE,
        /** The name server and its controller keep running. */
        KILL_BROKER
    }

    @TempDir
    private Path folder;

    private final Lab lab = new Lab(FailoverFaultsTest.class);
    private final Optional<Subnet> subnet = Subnet.create(HOSTS);
    private final List<Server> nameServers = new ArrayList<>();
    private final List<Server> brokers = new ArrayList<>();

    @AfterEach
    void stop() {
        lab.close();
        subnet.ifPresent(Subnet::close);
    }

    @Test
    void nothingAcknowledgedOrReadIsLost() throws Exception {
        String addresses = start();
        List<Fault> faults =
                subnet.isPresent() ? List.of(Fault.values()) : List.of(Fault.KILL, Fault.FREEZE, Fault.KILL_BROKER);
        try (Inspector inspector = new Inspector(addresses)) {
            inspector.broker(inspector.awaitHealthy(HOSTS)).putGroup(GroupConfig.of(PARKED));
            inspector.createTopic(Inspector.TOPIC);
            try (History history = new History(addresses, List.of(History.Kind.values()))) {
                for (int round = 0; round < ROUNDS; round++) {
                    failOver(inspector, history, faults.get(round % faults.size()), round + 1);
                }
                history.halt();
                history.awaitAllConsumed();
                inspector.assertEqualLogs(brokers);
                for (Server broker : brokers) {
                    Inspector.eventually("the messages of " + broker.address)
                            .untilAsserted(() -> history.check(inspector.messages(broker.address)));
                }
                LOG.info("checked failovers=[{}] messages=[{}]", ROUNDS, history);
            }
        }
    }

    private void failOver(Inspector inspector, History history, Fault fault, long offset) {
        history.awaitMoreAcknowledged(300);
        String master = inspector.awaitHealthy(HOSTS);
        inspector.broker(master).commit(PARKED, Inspector.TOPIC, 0, offset);
        for (Server broker : brokers) {
            Inspector.eventually("the consumer offset").until(() -> parked(inspector, broker.address) == offset);
        }
        int host = brokers.stream().map(broker -> broker.address).toList().indexOf(master);

        history.setFaulty(true);
        Runnable repair = inject(fault, host);
        Duration outage = history.awaitProgress();
        LOG.info("failover fault=[{}] sendAndDeliveryMillis=[{}]", fault, outage.toMillis());
        history.awaitMoreAcknowledged(100);
        repair.run();

        assertThat(parked(inspector, inspector.awaitHealthy(HOSTS))).isEqualTo(offset);
        history.setFaulty(false);
    }

    private static long parked(Inspector inspector, String address) {
        QueryConsumerOffset query = new QueryConsumerOffset(PARKED, Inspector.TOPIC, 0, false);
        return QueryConsumerOffset.Answer.from(
                        inspector.broker(address).call(query).ext())
                .offset();
    }

    /** Returns what ends the fault. */
    private Runnable inject(Fault fault, int host) {
        List<Server> servers = fault == Fault.KILL_BROKER
                ? List.of(brokers.get(host))
                : List.of(brokers.get(host), nameServers.get(host));
        return switch (fault) {
            case KILL, KILL_BROKER -> {
                servers.forEach(server -> server.process().kill());
                yield () -> servers.forEach(Server::restart);
            }
            case FREEZE -> {
                servers.forEach(server -> server.process().freeze());
                yield () -> servers.forEach(server -> server.process().thaw());
            }
            case CUT_FROM_PEERS -> {
                subnet.orElseThrow().cutFromPeers(host);
                yield () -> subnet.orElseThrow().heal(host);
            }
            case ISOLATE -> {
                subnet.orElseThrow().isolate(host);
                yield () -> subnet.orElseThrow().heal(host);
            }
        };
    }

    /** Returns the name servers. */
    private String start() {
        List<String> routes = newAddresses();
        List<String> controllers = newAddresses();
        List<String> replicas = newAddresses();
        String peers = IntStream.range(0, HOSTS)
                .mapToObj(host -> "n" + host + "-" + controllers.get(host))
                .collect(Collectors.joining(";"));
        String operators = "operatorAllow=" + subnet.map(Subnet::range).orElse("127.0.0.1");
        for (int host = 0; host < HOSTS; host++) {
            List<String> prefix = subnet.isPresent() ? subnet.get().prefix(host) : List.of();
            List<String> controller = List.of(
                    operators,
                    "enableControllerInNamesrv=true",
                    "controllerDLegerPeers=" + peers,
                    "controllerDLegerSelfId=n" + host,
                    "controllerRaftPortOffset=1");
            List<String> replica = List.of(
                    operators,
                    "brokerName=" + Inspector.GROUP,
                    "namesrvAddr=" + String.join(";", routes),
                    "enableControllerMode=true",
                    "controllerAddr=" + String.join(";", controllers),
                    "mappedFileSizeCommitLog=1048576",
                    History.DELAY_LEVELS,
                    "timerPrecisionMs=100",
                    "transactionTimeOut=2000",
                    "transactionCheckInterval=2000",
                    "transactionCheckMax=1000");
            nameServers.add(
                    new Server(lab, prefix, "nameserver", routes.get(host), folder.resolve("n" + host), controller));
            brokers.add(new Server(lab, prefix, "broker", replicas.get(host), folder.resolve("b" + host), replica));
        }
        return String.join(";", routes);
    }

    private List<String> newAddresses() {
        return IntStream.range(0, HOSTS)
                .mapToObj(host -> subnet.map(net -> net.address(host)).orElse("127.0.0.1") + ":" + TestPorts.reserve())
                .toList();
    }
}
