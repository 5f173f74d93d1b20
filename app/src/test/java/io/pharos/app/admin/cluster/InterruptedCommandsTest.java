package io.pharos.app.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.ResumableChange;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.app.Cli;
import io.pharos.app.fixture.LostResponses;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.app.fixture.ReplicaRig;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.request.Stage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.roster.ChangeBrokerRoster;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.suite.internal.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Repeats of the interrupted commands that need more than the table of {@link OutageCommandsTest} has. */
@Tag(Tags.INTEGRATION)
class InterruptedCommandsTest {
    private static final String SERVERS =
            "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"s\"}";

    private final LostResponses faults = new LostResponses();

    @TempDir
    private Path directory;

    private Cli.Result interrupt(OperatedCluster cluster, String line) {
        faults.arm();
        Cli.Result result = cluster.expect(1, line);
        faults.disarm();
        assertThat(faults.hasLostOne()).as(result.all()).isTrue();
        return result;
    }

    private static Feature refusingSends(AtomicBoolean isRefusing) {
        return broker -> broker.stage(
                Stage.AUTHORIZE,
                descriptor -> !descriptor.spec().name().startsWith("SEND_")
                        ? null
                        : (request, exchange, handler) -> isRefusing.get()
                                ? CompletableFuture.completedFuture(Reply.failed(ResponseCode.SYSTEM_ERROR, "refused"))
                                : handler.get());
    }

    @Test
    void pruneFinishesItsDeletions() throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            BrokerClient a = cluster.startExtendedBroker("a", faults, SERVERS);
            List.of("topic create orders", "topic create payroll", "group create billing")
                    .forEach(cluster::ok);
            interrupt(cluster, "topic delete payroll -y");
            String topics = "apply --prune -y -f " + Files.writeString(directory.resolve("t.yaml"), "topics: {}\n");
            String groups = "apply --prune -y -f " + Files.writeString(directory.resolve("g.yaml"), "groups: {}\n");
            interrupt(cluster, topics);
            faults.arm();
            // The first response that is lost is that of a check.
            cluster.fails(groups);
            cluster.fails(groups);
            faults.disarm();
            assertThat(a.topics()).doesNotContainKeys("orders", "payroll");
            assertThat(a.groups()).doesNotContainKey("billing");

            assertThat(cluster.ok(topics)).contains("- topic orders", "Changes made: 1");
            assertThat(cluster.ok(groups)).contains("billing", "Changes made: 1");

            assertThatThrownBy(
                            () -> a.client().call(cluster.addresses(), new GetRouteInfo("orders", true, false, null)))
                    .isInstanceOf(AdminException.class);
            assertThat(cluster.ok(topics) + cluster.ok(groups)).doesNotContain("orders", "billing");
            // Only this command also removes the rights.
            cluster.ok("topic delete payroll -y");
        }
    }

    @Test
    void resendSkipsTheLettersThatItHasResent() throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            AtomicBoolean isRefusing = new AtomicBoolean();
            BrokerClient a = cluster.startBroker("a", SERVERS);
            BrokerClient b = cluster.startExtendedBroker("b", refusingSends(isRefusing), SERVERS);
            List.of("topic create orders -q 1", "group create billing").forEach(cluster::ok);
            for (BrokerClient broker : List.of(a, b)) {
                Messages.sendBack(
                        broker, "billing", Messages.send(broker, "orders", "m", "UNIQ_KEY=" + broker.name()), -1);
            }
            String resend = "dlq resend billing --id a,b -y";
            isRefusing.set(true);
            cluster.fails(resend);
            isRefusing.set(false);
            assertThat(Messages.read(a, "%RETRY%billing", 0)).hasSize(1);

            assertThat(cluster.ok(resend)).contains("no longer pending", "1 resent");
            assertThat(Messages.read(a, "%RETRY%billing", 0)).hasSize(1);
            assertThat(Messages.read(b, "%RETRY%billing", 0)).hasSize(1);

            cluster.ok(resend);
            assertThat(Messages.read(a, "%RETRY%billing", 0)).hasSize(2);
        }
    }

    @Test
    void adviceForARandomSecretWorks() throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            cluster.startExtendedBroker("a", faults, SERVERS);
            cluster.startExtendedBroker("b", faults, SERVERS);
            for (String command : List.of("user create shop", "user rotate shop")) {
                Cli.Result failed = interrupt(cluster, command);
                assertThat(failed.err()).contains("write the secret that was sent to a file, and add --secret-file");
                String secret = failed.out().replaceAll("(?s).*Secret key that was sent: (\\S+).*", "$1");
                cluster.ok(command + " --secret-file " + Files.writeString(directory.resolve("secret"), secret));
                // This succeeds only if both groups have that secret.
                cluster.ok("user create shop --secret-file " + directory.resolve("secret"));
            }
            Path saved = directory.resolve("clerk.json");
            assertThat(interrupt(cluster, "user create clerk --save " + saved).err())
                    .contains("use --secret-file " + saved + " instead of --save");
            cluster.ok("user create clerk --secret-file " + saved);
            assertThat(interrupt(cluster, "user rotate clerk -o json").err()).contains("add --secret-file");
        }
    }

    @Test
    void decisionCanBeRepeatedButNotReversed() throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            cluster.startBroker("a", SERVERS);
            BrokerClient b = cluster.startBroker("b", SERVERS);
            cluster.ok("topic create orders -q 1");
            Messages.send(b, "orders", "deleted");
            cluster.stopBroker("b");
            await().until(() -> !Roster.read(b.client()).registered().contains("b"));
            List.of(
                            "topic delete orders -y --keep-rights",
                            "topic create orders -q 1",
                            "kv delete PHAROS_CHANGED_b TOPIC:orders -y")
                    .forEach(cluster::ok);
            cluster.stopBroker("a");
            Messages.send(cluster.startBroker("b", SERVERS), "orders", "acknowledged later");
            cluster.stopBroker("b");
            cluster.startBroker("a", SERVERS);
            BrokerClient returned = cluster.startExtendedBroker("b", faults, SERVERS);
            await().untilAsserted(() ->
                    assertThat(cluster.run("broker resolve b").out()).contains("topic orders"));

            interrupt(cluster, "broker resolve b --keep -y");
            await().untilAsserted(
                            () -> assertThat(cluster.ok("broker resolve b")).contains("No change waits"));

            assertThat(cluster.fails("broker resolve b --apply -y")).contains("no such change");
            assertThat(cluster.ok("broker resolve b --keep -y")).contains("decided already");
            assertThat(cluster.fails("broker resolve b --keep -y")).contains("no such change");
            assertThat(Messages.read(returned, "orders", 0)).hasSize(2);
        }
    }

    @Test
    void removalOfASlaveIsFinished() throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            BrokerClient b = cluster.startBroker("b");
            cluster.startBroker("slave", "brokerName=b", "brokerId=1", "brokerRole=SLAVE");
            await().until(() ->
                    Roster.read(b.client()).groups().get("b").replicas().containsKey(1L));
            cluster.stopBroker("slave");
            await().until(() ->
                    Roster.read(b.client()).addressesOf("b").values().stream().noneMatch(ids -> ids.containsKey(1L)));
            // What the command leaves if it is killed after its change.
            ResumableChange.ofNameServers(b.client(), b.client().nameServers(), "slave", "b", "1")
                    .run(() -> {
                        Roster.read(b.client()).change(new ChangeBrokerRoster("b", null, 1L));
                        return List.of(new Outcome("b", false, "killed"));
                    });
            assertThat(Roster.read(b.client()).groups().get("b").replicas()).doesNotContainKey(1L);

            assertThat(cluster.ok("broker remove b --slave 1")).contains("slave 1 removed");
            assertThat(cluster.fails("broker remove b --slave 1")).contains("b has no slave 1");
        }
    }

    /** Each command finds that it was killed after the controller had forgotten the replica. */
    @Test
    void removalOfAReplicaIsFinished() throws Exception {
        try (ReplicaRig rig = new ReplicaRig(directory, 1, "minInSyncReplicas=1")) {
            rig.startGroup(4);
            ControllerAdmin controllers = new ControllerAdmin(rig.admin());
            List<String> addresses = List.of(rig.controller(1));
            List<String> commands = List.of(
                    "replica remove b 2",
                    "replica retire b 3",
                    "replica replace b 4 " + rig.broker(1).ref().address());
            for (int index = 0; index < commands.size(); index++) {
                int id = index + 2;
                rig.stop(id);
                await().ignoreExceptions()
                        .untilAsserted(() -> controllers.remove(Roster.read(rig.admin()), addresses, "b", id));

                rig.awaitOutput(commands.get(index), "emoved replica " + id + " of b");
                rig.awaitOutput(commands.get(index), "has no replica " + id);
            }
            rig.stop(1);
            await().ignoreExceptions()
                    .untilAsserted(() -> controllers.removeGroup(Roster.read(rig.admin()), addresses, "b"));
            assertThat(Roster.read(rig.admin()).isMember("b")).isTrue();

            rig.awaitOutput("replica remove b --all -y", "Removed all replicas of b");
            assertThat(Roster.read(rig.admin()).isMember("b")).isFalse();
            assertThat(rig.run("replica remove b --all -y")).doesNotContain("Removed");
        }
    }
}
