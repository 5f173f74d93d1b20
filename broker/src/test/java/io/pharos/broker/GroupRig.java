package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.broker.GetBrokerHaStatus;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.ElectMaster;
import io.pharos.protocol.internal.roster.BrokerRoster;
import io.pharos.protocol.internal.roster.GetBrokerRoster;
import io.pharos.protocol.namesrv.GetBrokerMemberGroup;
import io.pharos.protocol.route.BrokerMemberGroup;
import io.pharos.protocol.route.KvTable;
import io.pharos.testcluster.BrokerNode;
import io.pharos.testcluster.ClusterBuilder;
import io.pharos.testcluster.NameServerNode;
import io.pharos.testcluster.Settings;
import io.pharos.testcluster.SkippingClock;
import io.pharos.testcluster.TestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** Raw requests and faults for the numbered brokers of one group, which share a name server. */
final class GroupRig implements AutoCloseable {
    final BrokerRig rig = new BrokerRig();
    private final Path folder;
    private final boolean controlled;
    private final SkippingClock clock = new SkippingClock();
    private final TestCluster cluster;
    private final Map<Integer, BrokerNode> nodes = new HashMap<>();

    GroupRig(Path folder, boolean controlled) throws Exception {
        this.folder = folder;
        this.controlled = controlled;
        ClusterBuilder builder = TestCluster.local(folder)
                .brokerClock(clock)
                .brokerSettings("brokerName=b", "metricsPort=0", BrokerRig.NO_CLOCK_HOLD);
        cluster = (controlled ? builder.controllers() : builder).start();
    }

    NameServerNode nameServer() {
        return cluster.nameServer(1);
    }

    /** Sets the brokers' wall clock ahead of the machine's. */
    void setClockAhead(Duration time) {
        clock.setWallAhead(time);
    }

    String controller() {
        return nameServer().controllerAddress();
    }

    BrokerNode node(int number) {
        return nodes.computeIfAbsent(number, first -> {
            BrokerNode node = cluster.addBroker("broker" + number);
            node.setFactory(rig::broker);
            if (controlled) {
                node.enableControllerMode();
            }
            return node;
        });
    }

    Path directory(int number) {
        return node(number).directory();
    }

    /** Does not wait for the other servers. Settings are keys and values in turn. */
    Broker start(int number, String... settings) throws Exception {
        return node(number).launch(Settings.ofPairs(settings));
    }

    Broker slave(int number, String... settings) throws Exception {
        List<String> all = new ArrayList<>(List.of("brokerRole", "SLAVE", "brokerId", Integer.toString(number)));
        all.addAll(List.of(settings));
        return start(number, all.toArray(String[]::new));
    }

    void wipe(int number) throws IOException {
        Files.move(directory(number), Files.createTempDirectory(folder, "wiped").resolve("store"));
    }

    /** Copies a stopped broker's directory. */
    void copy(int from, int to) throws IOException {
        node(from).copyDirectoryTo(directory(to));
    }

    BrokerRoster roster() {
        return BrokerRoster.decode(
                rig.asking(nameServer().address(), new GetBrokerRoster()).join().body());
    }

    /** Waits until the name server has a broker as the master of its group. */
    Broker registered(Broker master) {
        await().untilAsserted(() -> assertThat(BrokerMemberGroup.decode(rig.asking(
                                        nameServer().address(),
                                        new GetBrokerMemberGroup("DefaultCluster", master.name()))
                                .join()
                                .body())
                        .addresses())
                .containsEntry(0L, master.address()));
        return master;
    }

    /** Deletes a topic's queues in a stopped broker as Apache RocketMQ does, which keeps no list of queues or deletions. */
    void deleteQueuesLikeApache(int number, String topic) throws IOException {
        Path store = directory(number);
        Files.move(
                store.resolve("consumequeue").resolve(topic),
                Files.createTempDirectory(folder, "removed").resolve(topic));
        try (DirectoryStream<Path> manifests = Files.newDirectoryStream(store, "queues*")) {
            for (Path manifest : manifests) {
                Files.delete(manifest);
            }
        }
    }

    /** A master cannot give its state to a slave until the returned file, which is in a directory's place, is deleted. */
    Path blockExport(int number) throws IOException {
        Path export = Files.createDirectories(directory(number).resolve("replication"))
                .resolve("export");
        Files.deleteIfExists(export);
        return Files.createFile(export);
    }

    /** Starts an empty slave, and stops it when it has the master's state and exactly one segment of its log. */
    void interruptFirstCopy(int masterNumber, int slaveNumber, Callable<Broker> startSlave) throws Exception {
        Path export = blockExport(masterNumber);
        Path secondSegment = directory(slaveNumber).resolve("commitlog/00000000000001048576");
        try (Broker slave = startSlave.call()) {
            // A directory in a segment's place stops the copy there. It would fail the startup, so it comes afterwards.
            Files.createDirectory(secondSegment);
            Files.delete(export);
            await().untilAsserted(() -> assertThat(info(slave)).containsEntry("commitLogMaxOffset", "1048576"));
        }
        Files.delete(secondSegment);
    }

    Map<String, String> info(Broker broker) throws Exception {
        return KvTable.decode(rig.ask(broker, new GetBrokerRuntimeInfo()).body())
                .table();
    }

    String problem(Broker broker) throws Exception {
        return info(broker).getOrDefault("pharosReplicationProblem", "");
    }

    String haStatus(Broker broker) throws Exception {
        return StandardCharsets.UTF_8
                .decode(rig.ask(broker, new GetBrokerHaStatus()).body())
                .toString();
    }

    /** Repeats the request, because the controller steps down after a pause of one second. */
    void elect(long id, boolean force) {
        await().pollDelay(Duration.ZERO).untilAsserted(() -> {
            Command response =
                    rig.asking(controller(), new ElectMaster("b", id, force)).get();
            assertThat(response.code()).as(response.remark()).isZero();
        });
    }

    /** Commits in the first queue of the topic. A master refuses a commit that is not replicated within 2.5 s. */
    void commit(Broker broker, String group, long offset) {
        await().pollDelay(Duration.ZERO).untilAsserted(() -> {
            Command response = rig.ask(broker, new UpdateConsumerOffset(group, "T", 0, offset));
            assertThat(response.code()).as(response.remark()).isZero();
        });
    }

    /** The controller assigns ids in the order of first contact. Wait for one before starting the next replica. */
    void awaitId(Broker replica, int id) {
        await().untilAsserted(() -> assertThat(info(replica)).containsEntry("pharosReplicaId", Integer.toString(id)));
    }

    /** A new master holds requests for only 2.5 s while it starts its services. */
    void awaitServing(Broker master) {
        await().untilAsserted(() -> assertThat(info(master))
                .containsEntry("pharosRole", "master")
                .doesNotContainKey("pharosReplicationProblem"));
    }

    void awaitSlaves(Broker master, int count) {
        await().untilAsserted(() ->
                assertThat(haStatus(master)).contains("\"inSyncSlaveNums\":" + count + ",\"master\":true"));
    }

    void awaitCaughtUp(Broker master, Broker slave) {
        await().untilAsserted(() -> {
            assertThat(problem(slave)).isEmpty();
            assertThat(info(slave).get("commitLogMaxOffset"))
                    .isEqualTo(info(master).get("commitLogMaxOffset"));
        });
    }

    Command send(Broker broker, String body) throws Exception {
        return rig.send(broker, "T", body, "");
    }

    /** Sends until the broker accepts the message. */
    void sendUntilStored(Broker broker, String body) {
        await().untilAsserted(() -> {
            Command response = send(broker, body);
            assertThat(response.code()).as(response.remark()).isZero();
        });
    }

    List<String> bodies(Broker broker) throws Exception {
        List<String> all = new ArrayList<>();
        for (long offset = 0; ; ) {
            Command response = rig.ask(broker, BrokerRig.pull("T", offset, 0));
            if (response.code() == ResponseCode.SUCCESS) {
                all.addAll(BrokerRig.bodies(response));
            } else if (response.code() != ResponseCode.PULL_OFFSET_MOVED) {
                return all;
            }
            offset = PullMessage.Answer.from(response.ext()).nextOffset();
        }
    }

    /** A group's offset in the first queue of the topic; -1 for none. */
    long offset(Broker broker, String group) throws Exception {
        Command response = rig.ask(broker, new QueryConsumerOffset(group, "T", 0, false));
        return response.code() == 0
                ? QueryConsumerOffset.Answer.from(response.ext()).offset()
                : -1;
    }

    static String page(Broker broker, String path) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create(broker.metricsUrl().orElseThrow() + path).toURL().openConnection();
        int status = connection.getResponseCode();
        try (InputStream body = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            return status + " " + new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Override
    public void close() {
        cluster.close();
        rig.close();
    }
}
