package io.pharos.app.admin.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.drain.Blocker;
import io.pharos.admin.internal.drain.Drain;
import io.pharos.admin.internal.drain.DrainOptions;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.GroupConfig;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The operator's commands on a group that pops. */
@Timeout(180)
class PopOperationsTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private OperatedCluster cluster;
    private BrokerClient broker;
    private PharosClient client;
    private PopConsumer consumer;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new OperatedCluster(directory, 1);
        broker = cluster.startBroker("old");
        cluster.startBroker("fresh");
        cluster.ok("topic create orders -q 1");
        broker.call(new CreateGroup(
                GroupConfig.decode(StandardCharsets.UTF_8.encode("{\"groupName\":\"billing\",\"retryMaxTimes\":0}"))));
        Messages.send(broker, "orders", "one");
        client = PharosClient.builder(cluster.addresses()).requestTimeout(LONG).connect();
        consumer = client.consumer("billing").subscribe("orders").startPopping();
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void aDrainWaitsForTheAcknowledgement() {
        PoppedMessage held = consumer.receive(1, LONG.multipliedBy(5), LONG).get(0);
        Drain drain =
                new Drain(broker, new DrainOptions(true, true, Set.of(), Set.of(), DrainOptions.DEFAULT_QUIET_PERIOD));
        drain.step();
        drain.step();
        assertThat(drain.step().blockers()).extracting(Blocker::subject).containsExactly("group billing on orders");

        consumer.ack(held);

        await().atMost(LONG).until(() -> drain.step().blockers().isEmpty());
    }

    @Test
    void aGroupIsDeletedOnlyAfterItsConsumersAreClosed() {
        PoppedMessage held = consumer.receive(1, LONG.multipliedBy(5), LONG).get(0);
        cluster.ok("group create idle");
        cluster.ok("group delete idle -y");
        assertThat(cluster.fails("group delete billing -y")).contains("has running pop consumers");
        consumer.changeInvisibleTime(held, LONG.multipliedBy(5));

        consumer.close();

        cluster.ok("group delete billing -y");
        assertThat(broker.groups()).doesNotContainKey("billing");
    }

    @Test
    void aResentDeadLetterReachesTheGroup() {
        consumer.changeInvisibleTime(consumer.receive(1, LONG, LONG).get(0), Duration.ZERO);
        CompletableFuture<List<PoppedMessage>> waiting =
                CompletableFuture.supplyAsync(() -> consumer.receive(1, LONG, LONG));

        await().atMost(LONG)
                .until(() -> cluster.run("dlq resend billing -y").out().contains("1 resent"));

        PoppedMessage again = waiting.join().get(0);
        assertThat(again.message().text()).isEqualTo("one");
        assertThat(again.message().topic()).isEqualTo("orders");
        consumer.ack(again);
    }
}
