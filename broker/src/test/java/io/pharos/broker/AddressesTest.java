package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.ElectMaster;
import io.pharos.protocol.internal.controller.GetControllerMetadata;
import io.pharos.protocol.internal.replication.OpenReplication;
import io.pharos.protocol.internal.replication.ReplicaProof;
import io.pharos.suite.internal.Tags;
import io.pharos.testcluster.NameServerNode;
import io.pharos.testcluster.TestCluster;
import io.pharos.testkit.TestPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replication behind NAT and on hosts with two networks. */
@Tag(Tags.INTEGRATION)
class AddressesTest {
    private static final String DOCKER_HOST = "127.0.0.3";

    @TempDir
    private Path folder;

    private final List<PortMapper> mappers = new ArrayList<>();
    private TestCluster controllers;
    private GroupRig group;

    @AfterEach
    void stop() throws Exception {
        if (controllers != null) {
            controllers.close();
        }
        group.close();
        for (PortMapper mapper : mappers) {
            mapper.close();
        }
    }

    private void map(String host, int port, String source) throws Exception {
        mappers.add(new PortMapper(host, port, port, source));
    }

    /** Starts a broker that registers the Docker host's address, and whose callers all come from the gateway. */
    private Broker behindNat(int number, String... settings) throws Exception {
        int port = TestPorts.reserve();
        map(DOCKER_HOST, port, PortMapper.GATEWAY);
        List<String> all = new ArrayList<>(
                List.of("listenPort", Integer.toString(port), "brokerIP1", DOCKER_HOST, "brokerIP2", DOCKER_HOST));
        all.addAll(List.of(settings));
        return group.start(number, all.toArray(String[]::new));
    }

    @Test
    void slaveBehindNatReplicatesAndOtherCallersFromTheGatewayDoNot() throws Exception {
        group = new GroupRig(folder, false);
        Broker master = behindNat(0, "brokerRole", "SYNC_MASTER");
        Broker slave = behindNat(1, "brokerRole", "SLAVE", "brokerId", "1");
        group.awaitSlaves(master, 1);
        for (int i = 0; i < 50; i++) {
            assertThat(group.send(master, "m" + i).code()).isZero();
        }
        await().untilAsserted(() -> assertThat(group.bodies(slave)).hasSize(50));

        group.rig.asking(master.address(), new ReplicaProof(false, 0)).get();
        OpenReplication impostor = new OpenReplication("b", 1, slave.address(), 0, 0, false);
        assertThat(group.rig.asking(master.address(), impostor).get().code()).isEqualTo(ResponseCode.NO_PERMISSION);
        assertThat(group.send(master, "still replicated").code()).isZero();
    }

    @Test
    void controlledReplicaBehindNatReplicatesAndRelays() throws Exception {
        group = new GroupRig(folder, true);
        Broker master = behindNat(1);
        group.awaitId(master, 1);
        Broker slave = behindNat(2);
        group.awaitSlaves(master, 1);

        group.sendUntilStored(slave, "relayed");

        assertThat(group.bodies(master)).containsExactly("relayed");
    }

    @Test
    void syncMasterThatRefusesItsSlaveReportsNoSuccess() throws Exception {
        group = new GroupRig(folder, false);
        Broker master = behindNat(0, "brokerRole", "SYNC_MASTER");
        // Nothing listens at the registered address, so the slave cannot prove who it is.
        group.slave(1, "brokerIP1", DOCKER_HOST);

        await().untilAsserted(() -> assertThat(group.problem(master)).contains(PortMapper.GATEWAY, "haAllow"));
        assertThat(group.send(master, "a").code()).isEqualTo(ResponseCode.SLAVE_NOT_AVAILABLE);
    }

    @Test
    void oneControllerAddressIsEnough() throws Exception {
        group = new GroupRig(folder, false);
        controllers = TestCluster.local(folder.resolve("controllers"))
                .nameServers(3)
                .controllers()
                .start();
        List<String> addresses = controllers.nameServers().stream()
                .map(NameServerNode::controllerAddress)
                .toList();
        int leader = await().until(() -> leader(addresses), number -> number >= 0);
        Broker first = replica(1, addresses.get((leader + 1) % 3));
        Broker second = replica(2, addresses.get(leader));
        group.awaitSlaves(first, 1);

        controllers.nameServers().get(leader).stop();
        await().ignoreExceptions()
                .until(() -> group.rig
                                .asking(addresses.get(leader(addresses)), new ElectMaster("b", 2, false))
                                .get()
                                .code()
                        == 0);

        await().until(() -> group.info(second).get("pharosRole").equals("master"));
        group.sendUntilStored(second, "a");
    }

    private Broker replica(int id, String controller) throws Exception {
        Broker broker = group.start(id, "enableControllerMode", "true", "controllerAddr", controller);
        group.awaitId(broker, id);
        return broker;
    }

    private int leader(List<String> addresses) {
        return addresses.stream()
                .map(address -> group.rig
                        .asking(address, new GetControllerMetadata())
                        .handle((response, failure) -> response != null
                                && GetControllerMetadata.Answer.from(response.ext())
                                        .isLeader())
                        .join())
                .toList()
                .indexOf(true);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void slaveUsesTheReplicationNetwork(boolean byBrokerIp2) throws Exception {
        group = new GroupRig(folder, false);
        int port = TestPorts.reserve();
        map("127.0.0.4", port, "127.0.0.1");
        // The slave cannot reach the clients' address.
        Broker master = group.start(
                0,
                "listenPort",
                Integer.toString(port),
                "brokerIP1",
                DOCKER_HOST,
                "brokerIP2",
                byBrokerIp2 ? "127.0.0.4" : DOCKER_HOST);
        Broker slave = byBrokerIp2 ? group.slave(1) : group.slave(1, "haMasterAddress", "127.0.0.4:" + (port + 1));

        group.sendUntilStored(master, "a");

        await().untilAsserted(() -> assertThat(group.bodies(slave)).containsExactly("a"));
    }
}
