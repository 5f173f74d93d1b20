package io.pharos.interop.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicChange;
import io.pharos.base.Clock;
import io.pharos.interop.peer.NameServer;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.SysFlag;
import io.pharos.testkit.BusyMachine;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Shortcuts for setting up brokers. */
public final class Fixtures {
    /** For the file of a Pharos broker that goes back. They only let Apache RocketMQ run and stop quickly on a small, busy machine. */
    static final Map<String, String> FOR_APACHE = Map.of(
            "reviveQueueNum", "1",
            "timerFlushIntervalMs", "600000",
            "transactionMetricFlushInterval", "200",
            "maxHashSlotNum", "1000",
            "maxIndexNum", "4000",
            "diskMaxUsedSpaceRatio", "95",
            "waitTimeMillsInSendQueue", BusyMachine.WRITE_TIMEOUT);

    private Fixtures() {}

    static AdminClient client(NameServer... servers) {
        return new AdminClient(
                new AdminConfig(
                        Stream.of(servers).map(NameServer::address).toList(), Duration.ofSeconds(30), null, null),
                Clock.system());
    }

    static void succeeds(List<Outcome> outcomes) {
        assertThat(outcomes).isNotEmpty().allMatch(Outcome::ok);
    }

    static void createTopic(BrokerClient broker, String topic, int queues) {
        succeeds(new TopicAdmin(broker.client())
                .create(
                        new Scope(null, List.of(broker.name())),
                        topic,
                        new TopicChange(queues, queues, null, null, Map.of())));
    }

    static void awaitWritable(BrokerClient broker, String topic) {
        for (String nameServer : broker.client().nameServers()) {
            await().until(() -> new TopicRoutes(broker.client())
                    .writableBrokers(nameServer, topic)
                    .contains(broker.ref()));
        }
    }

    /** Sends to queue 0. The unique key is also the body. */
    public static SendMessage.Answer send(
            BrokerClient broker, String topic, String uniqueKey, Map<String, String> properties) {
        Map<String, String> all = new HashMap<>(properties);
        all.put(MessageProperties.UNIQUE_KEY, uniqueKey);
        int sysFlag = all.containsKey(MessageProperties.HALF) ? SysFlag.PREPARED : 0;
        return SendMessage.Answer.from(broker.call(new SendMessage(
                        SendMessage.Form.SHORT,
                        "producers",
                        topic,
                        "TBW102",
                        1,
                        0,
                        sysFlag,
                        System.currentTimeMillis(),
                        0,
                        MessageProperties.format(all),
                        0,
                        false,
                        null,
                        false,
                        UTF_8.encode(uniqueKey)))
                .ext());
    }

    /** A request that the protocol module has no record for. */
    record RawRequest(int code, Map<String, Object> fields) implements Request {
        @Override
        public RequestSpec<RawRequest> spec() {
            return new RequestSpec<>(code, "request " + code, command -> this);
        }

        @Override
        public ExtFields toExt() {
            ExtFields.Builder builder = ExtFields.builder();
            fields.forEach(builder::put);
            return builder.build();
        }
    }
}
