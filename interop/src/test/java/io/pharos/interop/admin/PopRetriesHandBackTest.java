package io.pharos.interop.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.message.DeadLetters;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.MessageId;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Apache RocketMQ 5.5.0 takes over a store that has a pending retry of a group that pops, and groups with keys and an open lane. */
@Tag(Tags.INTEGRATION)
class PopRetriesHandBackTest {
    private static final String GROUP = "billing";

    private final Lab lab = new Lab(getClass());
    private final NameServer nameServer = lab.nameServer(NameServer.Kind.PHAROS);
    private final AdminClient client = Fixtures.client(nameServer);

    @AfterEach
    void close() {
        client.close();
        lab.close();
    }

    @Test
    void stopNamesThePendingRetriesAndTheKeyThatDeliversThem() {
        BrokerSpec spec = BrokerSpec.master("a", nameServer.address())
                .with("maxHashSlotNum", "1000")
                .with("maxIndexNum", "4000");
        Broker pharos = lab.broker(spec.as(Broker.Kind.PHAROS)).awaitRegistered(nameServer);
        leaveRetry(Roster.read(client).broker("a"));
        leaveKeysAndALane(Roster.read(client).broker("a"), pharos);

        pharos.child().terminate();

        assertThat(pharos.child().logged("retries in %RETRY%billing\\+orders wait"))
                .isPositive();
        assertThat(pharos.child().logged("only with enableRetryTopicV2=true")).isPositive();
        Path store = pharos.child().directory().resolve("store");
        Broker apache = lab.broker(spec.with("enableRetryTopicV2", "true")
                .with("storePathRootDir", store.toString())
                .with("storePathCommitLog", store.resolve("commitlog").toString()));
        apache.awaiting("a route").until(() -> nameServer.route("orders").body().contains(apache.address()));
        BrokerClient handedBack = Roster.read(client).broker("a");
        await().untilAsserted(() -> assertThat(pop(handedBack, "orders")).contains("failed once"));
        for (String group : List.of("keyed", "canary")) {
            await().untilAsserted(
                            () -> assertThat(pop(handedBack, group, "events")).contains("a-first", "a-second"));
        }
    }

    /** The group with keys has passed over a message, and the lane has finished none of its own. */
    private static void leaveKeysAndALane(BrokerClient broker, Broker pharos) {
        Fixtures.createTopic(broker, "events", 1);
        broker.putGroup(GroupConfig.of("keyed").withAttributes(Map.of("key.max.inflight", "1")));
        broker.putGroup(GroupConfig.of("stable"));
        broker.putGroup(GroupConfig.of("canary").withAttributes(Map.of("lane.of", "stable", "lane.percent", "100")));
        await().until(() ->
                pop(broker, "canary", "events").isEmpty() && pharos.child().logged("lane opened") > 0);
        List.of("a-first", "a-second", "b-first")
                .forEach(body -> Fixtures.send(broker, "events", body, Map.of("__SHARDINGKEY", body.substring(0, 1))));
        assertThat(pop(broker, "keyed", "events"))
                .contains("a-first", "b-first")
                .doesNotContain("a-second");
        assertThat(pop(broker, "stable", "events")).isEmpty();
    }

    /** A pop of any topic moves the group's retries to the queues that pops read. */
    private void leaveRetry(BrokerClient broker) {
        broker.putGroup(GroupConfig.of(GROUP));
        Fixtures.createTopic(broker, "orders", 1);
        Fixtures.createTopic(broker, "other", 1);
        Fixtures.awaitWritable(broker, "orders");
        String id = Fixtures.send(broker, "orders", "failed once", Map.of()).msgId();
        broker.call(new SendBack(MessageId.parse(id).physicalOffset(), GROUP, -1, null, "orders", false, 3));
        broker.commit(GROUP, "orders", 0, 1);
        Fixtures.succeeds(new DeadLetters(client).resendAll(GROUP));
        assertThat(pop(broker, "other")).isEmpty();
        await().until(() -> broker.offsets().get(GROUP, "%RETRY%" + GROUP, 0) == 1);
    }

    private static String pop(BrokerClient broker, String topic) {
        return pop(broker, GROUP, topic);
    }

    private static String pop(BrokerClient broker, String group, String topic) {
        PopMessage request = new PopMessage(
                group, topic, -1, 32, 60_000, 0, System.currentTimeMillis(), true, null, null, false, null);
        return UTF_8.decode(broker.call(request, ResponseCode.PULL_NOT_FOUND, PopCodes.POLLING_TIMEOUT)
                        .body())
                .toString();
    }
}
