package io.pharos.interop.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.PopPeers;
import io.pharos.interop.peer.Receiver;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Sender;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.SetRequestMode;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.suite.internal.Tags;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Apache RocketMQ's clients under a topic's quota. */
@Tag(Tags.SOAK)
class QuotaClientsTest {
    private static final String TOPIC = "Throttled";
    private static final int MESSAGES = 120;

    @Test
    void throttledProducersAndConsumersLoseNothing() throws Exception {
        try (Lab lab = new Lab(QuotaClientsTest.class)) {
            NameServer server = lab.nameServer(NameServer.Kind.PHAROS);
            Broker process = lab.broker(BrokerSpec.master("broker-a", server.address())
                            .as(Broker.Kind.PHAROS)
                            .with("quotaMaxDelayMillis", "500"))
                    .awaitRegistered(server);
            try (AdminClient admin = new AdminClient(
                    new AdminConfig(List.of(server.address()), Duration.ofMinutes(1), null, null), Clock.system())) {
                BrokerClient broker = Roster.read(admin).broker("broker-a");
                broker.putTopic(new TopicConfig(TOPIC, 2, 2, 6, 0, false, "SINGLE_TAG", Map.of()));
                broker.putGroup(GroupConfig.of("popping"));
                broker.call(new SetRequestMode(TOPIC, "popping", true, 8));
                broker.call(new SetQuota(
                        new Quota(QuotaSubject.topic(TOPIC), Map.of(Limit.MESSAGES_IN, 20L, Limit.MESSAGES_OUT, 15L))));
                process.awaiting("the route")
                        .until(() -> server.route(TOPIC).body().contains("broker-a"));
            }
            Sender sender = lab.sender(Release.V4_9_7, server.address(), "senders");
            sender.send("sync", TOPIC, 0, MESSAGES / 2);
            sender.send("oneway", TOPIC, MESSAGES / 2, MESSAGES / 2);

            Receiver old = lab.receiver(Release.V4_9_7, server.address());
            old.start("push", "concurrently", "old", TOPIC);
            Receiver current = lab.receiver(Release.V5_5_0, server.address());
            current.start("push", "concurrently", "current", TOPIC);
            current.start("lite", "pull", "lite", TOPIC);
            Supplier<List<String>> popped = new PopPeers(lab).remotingConsumer(server.address(), "popping", TOPIC);

            await().atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(() -> {
                        assertThat(List.of(old.consumed("push"), current.consumed("push"), current.consumed("lite")))
                                .allSatisfy(all -> assertThat(all.stream()
                                                .map(Receiver.Consumed::body)
                                                .distinct())
                                        .hasSize(MESSAGES));
                        assertThat(Set.copyOf(popped.get()))
                                .hasSize(MESSAGES)
                                .allMatch(text -> text.endsWith("|0|pop"));
                    });
        }
    }
}
