package io.pharos.interop.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.Receiver;
import io.pharos.interop.peer.Release;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Apache RocketMQ's tools for cold data and epochs, and its consumers under a group's quota. */
@Tag(Tags.INTEGRATION)
class GroupQuotaToolsTest {
    private static final String TOPIC = "Orders";
    private static final int MESSAGES = 60;

    private final Lab lab = new Lab(GroupQuotaToolsTest.class);

    @AfterEach
    void stop() {
        lab.close();
    }

    private static BrokerSpec pharos(NameServer server) {
        return BrokerSpec.master("broker-a", server.address()).as(Broker.Kind.PHAROS);
    }

    private static String output(MqAdmin admin, NameServer server, String command) {
        MqAdmin.Outcome outcome = admin.run(server.address(), command.split(" ", -1));
        return (outcome.out() + outcome.err()).replaceAll("\\s+", " ");
    }

    @Test
    void coldDataCommandsManageTheQuotaAndConsumersLoseNothing() throws Exception {
        NameServer server = lab.nameServer(NameServer.Kind.PHAROS);
        // No message counts as in memory.
        Broker broker = lab.broker(pharos(server).with("accessMessageInMemoryMaxRatio", "0"))
                .awaitRegistered(server);
        MqAdmin admin = lab.mqAdmin();
        admin.topic(server.address(), TOPIC, 4);
        admin.mustSucceed(server.address(), "updateColdDataFlowCtrGroupConfig -c lab -g cold -v 20000".split(" ", -1));
        assertThat(output(admin, server, "updateColdDataFlowCtrGroupConfig -c lab -g cold -v much"))
                .contains("bytes per 5 s");
        try (AdminClient client = new AdminClient(
                new AdminConfig(List.of(server.address()), Duration.ofMinutes(1), null, null), Clock.system())) {
            Roster.read(client)
                    .broker("broker-a")
                    .call(new SetQuota(new Quota(QuotaSubject.group("slow"), Map.of(Limit.MESSAGES_OUT, 15L))));
        }
        broker.awaiting("the route").until(() -> server.route(TOPIC).body().contains("broker-a"));

        lab.sender(Release.V5_5_0, server.address(), "senders").send("sync", TOPIC, 0, MESSAGES);
        Receiver receiver = lab.receiver(Release.V5_5_0, server.address());
        for (String group : List.of("cold", "slow")) {
            receiver.start(group, "concurrently", group, TOPIC);
        }
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(List.of("cold", "slow"))
                        .allSatisfy(group -> assertThat(receiver.consumed(group).stream()
                                        .map(Receiver.Consumed::body)
                                        .distinct())
                                .hasSize(MESSAGES)));

        assertThat(output(admin, server, "getColdDataFlowCtrInfo -c lab").replace(" ", ""))
                .contains("\"cold\":20000", "coldAcc", "lastColdReadTimeFormat")
                .doesNotContain("Exception", "slow");
        admin.mustSucceed(server.address(), "removeColdDataFlowCtrGroupConfig -c lab -g cold".split(" ", -1));
        assertThat(output(admin, server, "getColdDataFlowCtrInfo -c lab").replace(" ", ""))
                .contains("\"configTable\":{}");
        assertThat(output(admin, server, "getBrokerEpoch -c lab"))
                .contains("CODE: 1 DESC: this request only for controllerMode");
    }

    @Test
    void getBrokerEpochListsTheEpochsOfEachReplica() {
        String controller = "127.0.0.1:" + TestPorts.reserve();
        NameServer server = lab.nameServer(
                NameServer.Kind.PHAROS,
                Map.of(
                        "enableControllerInNamesrv", "true",
                        "controllerDLegerPeers", "one-" + controller,
                        "controllerDLegerSelfId", "one",
                        "controllerRaftPortOffset", "1"));
        BrokerSpec replica = pharos(server)
                .with("enableControllerMode", "true")
                .with("controllerAddr", controller)
                .with("controllerHeartBeatTimeoutMills", "20000");
        lab.broker(replica).awaitRegistered(server);
        lab.broker(replica);
        MqAdmin admin = lab.mqAdmin();

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(output(admin, server, "getBrokerEpoch -c lab"))
                        .contains("#clusterName lab #brokerName broker-a")
                        .containsPattern(
                                "#brokerId 0 #Epoch: EpochEntry.epoch=1, startOffset=0, endOffset=[1-9]\\d{1,6}}")
                        .containsPattern(
                                "#brokerId 2 #Epoch: EpochEntry.epoch=1, startOffset=0, endOffset=[1-9]\\d{1,6}}"));
    }
}
