package io.pharos.interop.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.PharosAdmin;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.declaration.GroupDeclarer;
import io.pharos.admin.internal.declaration.TopicHistory;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.PreviousBuild;
import io.pharos.interop.peer.Release;
import io.pharos.protocol.broker.GetTopicConfig;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.json.Json;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.statictopic.TopicConfigAndQueueMapping;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The starter's declarations on Apache RocketMQ, and their records on the way back to it and to the last release. */
@Tag(Tags.INTEGRATION)
class DeclarationsAcrossBuildsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String TOPIC = "orders";
    private static final String GROUP = "billing";

    private final Lab lab = new Lab(DeclarationsAcrossBuildsTest.class);
    private final NameServer routes = lab.nameServer(NameServer.Kind.PHAROS).awaitReady();
    private final BrokerSpec apache = BrokerSpec.master("a", routes.address());
    private final BrokerSpec pharos = apache.as(Broker.Kind.PHAROS);
    private final PharosClient client =
            PharosClient.builder(routes.address()).requestTimeout(TIMEOUT).connect();
    private final PharosAdmin admin =
            PharosAdmin.builder(routes.address()).requestTimeout(TIMEOUT).connect();

    @AfterEach
    void close() {
        client.close();
        admin.close();
        lab.close();
    }

    /** The operations of the starter, which is not on this module's class path. */
    private void declareFirst() {
        admin.topics().create(TOPIC, 8);
        TopicHistory.read(admin.access(), TOPIC).record(8, Map.of());
        declareRetries(3);
    }

    private void declareRetries(int limit) {
        new GroupDeclarer(admin.access(), GROUP, limit, false, Map.of()).apply();
    }

    private GroupConfig group() {
        return Survey.one(admin.access().client(), "a").groups().get(GROUP);
    }

    private int queues() {
        return admin.topics().describe(TOPIC).queues().size();
    }

    private void use() {
        try (var producer = client.producer().sendTimeout(TIMEOUT).start()) {
            IntStream.range(0, 30)
                    .forEach(i -> producer.send(Message.of(TOPIC, "m").withOrderingKey("key-" + i)));
        }
        try (var consumer = client.consumer(GROUP).subscribe(TOPIC).startPolling()) {
            assertThat(consumer.poll(TIMEOUT)).isNotEmpty();
        }
    }

    private void changeByMqAdmin(Broker broker) {
        try (MqAdmin tool = lab.mqAdmin()) {
            tool.mustSucceed(routes.address(), "updateSubGroup", "-b", broker.address(), "-g", GROUP, "-r", "7");
            tool.mustSucceed(
                    routes.address(), "updateTopic", "-b", broker.address(), "-t", TOPIC, "-r", "2", "-w", "2");
        }
    }

    private void assertRestartKeepsTheChange() {
        declareRetries(3);
        assertThat(group().retryMaxTimes()).isEqualTo(7);
        assertThat(TopicHistory.read(admin.access(), TOPIC).hadQueues(8)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"STOCK", "OLD_STOCK"})
    void apacheBrokerKeepsTheOperatorsChangeWithoutARecord(Broker.Kind kind) {
        Broker broker = lab.broker(apache.as(kind)).awaitRegistered(routes);
        declareFirst();
        assertThat(group().retryMaxTimes()).isEqualTo(3);
        assertThat(queues()).isEqualTo(8);
        use();
        changeByMqAdmin(broker);

        assertRestartKeepsTheChange();
    }

    @Test
    void recordsSurviveThePreviousReleaseAndDoNotHinderApacheRocketMq() throws Exception {
        Path store = lab.home("shared").resolve("store");
        Broker broker = startOn(store, pharos, Lab.ownClasspath());
        declareFirst();
        for (Release release : List.of(Release.V4_9_7, Release.V5_5_0)) {
            try (MqAdmin tool = lab.mqAdmin(release)) {
                assertThat(tool.run(routes.address(), "getConsumerConfig", "-g", GROUP)
                                .out())
                        .containsPattern("retryMaxTimes += +3");
            }
        }
        // Apache RocketMQ's proxy and tools decode this response.
        assertThat(RemotingSerializable.decode(
                                Json.bytes(Survey.one(admin.access().client(), "a")
                                        .call(new GetTopicConfig(TOPIC, null))
                                        .body()),
                                TopicConfigAndQueueMapping.class)
                        .getReadQueueNums())
                .isEqualTo(8);
        broker.child().terminate();

        broker = startOn(store, pharos, PreviousBuild.LAST_RELEASE.classpath());
        changeByMqAdmin(broker);
        broker.child().terminate();

        // Nothing was sent or consumed, so only the records show that the values come from an operator.
        broker = startOn(store, pharos, Lab.ownClasspath());
        assertRestartKeepsTheChange();
        broker.child().terminate();

        startOn(store, apache, "");
        assertThat(group().retryMaxTimes()).isEqualTo(7);
        assertThat(queues()).isEqualTo(2);
    }

    private Broker startOn(Path store, BrokerSpec spec, String classpath) {
        Broker broker = lab.broker(
                        spec.with("storePathRootDir", store.toString())
                                .with(
                                        "storePathCommitLog",
                                        store.resolve("commitlog").toString()),
                        classpath)
                .awaitRegistered(routes);
        await().ignoreExceptions().until(() -> admin.topics().list() != null);
        return broker;
    }
}
