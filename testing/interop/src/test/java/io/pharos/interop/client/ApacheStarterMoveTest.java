package io.pharos.interop.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.DeferredClient;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.suite.internal.Tags;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * One application on Apache RocketMQ's Spring Boot starter gives the same results with Apache's servers and with Pharos.
 * Its only argument is the name server's address. It uses transactions, timed messages and an SQL filter.
 */
@Tag(Tags.INTEGRATION)
class ApacheStarterMoveTest {
    private static final String TOPIC = "Spring";

    /** No code of Pharos takes part, so this only confirms the expected results. */
    @Test
    @Tag(Tags.SOAK)
    void applicationRunsOnApacheRocketMq() {
        runApplication(Broker.Kind.STOCK);
    }

    @Test
    void applicationNeedsOnlyAnotherAddress() {
        runApplication(Broker.Kind.PHAROS);
    }

    private static void runApplication(Broker.Kind kind) {
        try (Lab lab = new Lab(ApacheStarterMoveTest.class)) {
            NameServer server = lab.nameServer(NameServer.Kind.valueOf(kind.name()));
            Broker broker = lab.broker(BrokerSpec.master("broker-a", server.address())
                            .as(kind)
                            .with("enablePropertyFilter", "true")
                            .with("transactionTimeOut", "2000")
                            .with("transactionCheckInterval", "1000")
                            .with("transactionOpBatchInterval", "100")
                            .with("transactionCheckMax", "10000"))
                    .awaitRegistered(server);
            createTopic(server, broker);
            DeferredClient application = lab.springClient(server.address());

            application.order("send");

            // Apache RocketMQ delivers a message twice if a second check overtakes the response to the first.
            broker.awaiting("the messages")
                    .untilAsserted(() ->
                            assertThat(application.order("consumed")).containsOnly("committed", "checked", "timed"));
            if (kind == Broker.Kind.PHAROS) {
                assertThat(application.order("consumed")).doesNotHaveDuplicates();
            }
        }
    }

    private static void createTopic(NameServer server, Broker broker) {
        try (AdminClient admin = new AdminClient(
                new AdminConfig(List.of(server.address()), Duration.ofMinutes(1), null, null), Clock.system())) {
            new BrokerClient(admin, new BrokerRef("lab", broker.name(), broker.address(), List.of()))
                    .putTopic(new TopicConfig(TOPIC, 1, 1, 6, 0, false, "SINGLE_TAG", Map.of()));
            broker.awaiting("the route")
                    .ignoreExceptions()
                    .until(() -> !new TopicRoutes(admin)
                            .writableBrokers(server.address(), TOPIC)
                            .isEmpty());
        }
    }
}
