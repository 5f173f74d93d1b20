package io.pharos.interop.admin;

import static io.pharos.interop.admin.Fixtures.send;
import static io.pharos.interop.admin.Fixtures.succeeds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.group.MessageSkip;
import io.pharos.admin.internal.message.DeadLetters;
import io.pharos.admin.internal.message.StoredMessage;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.Receiver;
import io.pharos.interop.peer.Release;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.message.MessageId;
import io.pharos.suite.internal.Tags;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Repairs and retries on a Pharos broker, with Apache RocketMQ's push consumer. */
@Tag(Tags.INTEGRATION)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ApacheConsumerRepairsTest {
    /** The consumer stops pulling a queue of which it buffers 1,000 messages. */
    private static final int BACKLOG = 1_100;

    private final Lab lab = new Lab(getClass(), "-Drocketmq.client.rebalance.waitInterval=1000");
    private final Receiver consumers;
    private final AdminClient client;
    private final BrokerClient broker;

    ApacheConsumerRepairsTest() {
        NameServer nameServer = lab.nameServer(NameServer.Kind.PHAROS);
        Broker process = lab.broker(BrokerSpec.master("a", nameServer.address()).as(Broker.Kind.PHAROS));
        consumers = lab.receiver(Release.V5_5_0, nameServer.address());
        process.awaitRegistered(nameServer);
        client = Fixtures.client(nameServer);
        broker = Roster.read(client).broker("a");
    }

    @AfterAll
    void close() {
        client.close();
        lab.close();
    }

    @Test
    void skipFreesAnOrderlyConsumerThatNoLongerPulls() {
        createTopic("payments");
        send(broker, "payments", "poison", Map.of());
        List<String> rest =
                IntStream.range(0, BACKLOG).mapToObj(Integer::toString).toList();
        rest.forEach(body -> send(broker, "payments", body, Map.of()));
        consumers.start("ledger", "orderly", "ledger", "payments", "failures=1000000", "failing=poison");
        await().until(() ->
                broker.lag("ledger", "payments").orElseThrow().get(0).inFlight() > 1_000);

        succeeds(new MessageSkip(client, Scope.ALL, new GroupTopic("ledger", "payments"), 0, null).apply());

        await().untilAsserted(() -> assertThat(consumers.consumed("ledger"))
                .filteredOn(message -> message.response().equals("ok"))
                .extracting(Receiver.Consumed::body)
                .isEqualTo(rest));
        assertThat(new DeadLetters(client).list("ledger", 9).value())
                .extracting(StoredMessage::body)
                .containsExactly("poison");
        consumers.stop("ledger");
    }

    @Test
    void retryThatAPopHasClaimedReachesAPushConsumerUnlessItsTopicWasDeleted() {
        List<String> topics = List.of("kept", "recreated");
        broker.putGroup(GroupConfig.of("billing"));
        for (String topic : topics) {
            createTopic(topic);
            long offset = MessageId.parse(
                            send(broker, topic, "of-" + topic, Map.of()).msgId())
                    .physicalOffset();
            broker.call(new SendBack(offset, "billing", -1, null, topic, false, 3));
            broker.commit("billing", topic, 0, 1);
        }
        succeeds(new DeadLetters(client).resendAll("billing"));
        createTopic("popped");
        broker.call(
                new PopMessage("billing", "popped", -1, 1, 60_000, 0, 0, true, null, null, false, null),
                PopCodes.POLLING_TIMEOUT);
        await().until(() -> broker.offsets().get("billing", "%RETRY%billing", 0) == 2);
        succeeds(new TopicAdmin(client).delete(null, "recreated"));
        createTopic("recreated");
        Fixtures.awaitWritable(broker, "%RETRY%billing");

        consumers.start("billing", "concurrently", "billing", topics.toArray(String[]::new));

        await().until(() ->
                new GroupAdmin(client).describe(Scope.ALL, "billing").value().lag() == 0);
        assertThat(consumers.consumed("billing"))
                .extracting(Receiver.Consumed::topic, Receiver.Consumed::body)
                .containsExactly(tuple("kept", "of-kept"));
        consumers.stop("billing");
    }

    private void createTopic(String name) {
        Fixtures.createTopic(broker, name, 1);
        Fixtures.awaitWritable(broker, name);
    }
}
