package io.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.TopicDescription;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicChange;
import io.pharos.client.message.Message;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.SlotMove;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.suite.internal.Tags;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restart with a {@link DeclaredTopic} keeps what an operator has changed. */
@Tag(Tags.INTEGRATION)
class TopicRestartTest extends RestartFixture {
    private static final String WINDOW = "dedup.window";

    private final String name = topic + "-declared";
    private final DeclaredTopic declared = DeclaredTopic.named(name).withQueues(8);

    private TopicDescription stored() {
        return admin.topics().describe(name);
    }

    private void setQueues(int count) {
        succeeds(new TopicAdmin(operator).update(Scope.ALL, name, new TopicChange(count, count, null, null, Map.of())));
    }

    private BrokerClient onlyBroker() {
        return Survey.of(operator, Scope.ALL, BrokerClient::ref)
                .value()
                .keySet()
                .iterator()
                .next();
    }

    private void sendMessages(int count) {
        try (var producer = PHAROS.client().producer().sendTimeout(TIMEOUT).start()) {
            IntStream.range(0, count)
                    .forEach(i -> producer.send(Message.of(name, "m").withOrderingKey("key-" + i)));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void fewerQueuesAndARemovedAttributeStayUntilTheirDeclarationChanges(int messages) {
        DeclaredTopic first = declared.withAttribute("reserve.time", "1000").withAttribute("message.type", "NORMAL");
        start(first);
        setQueues(2);
        sendMessages(messages);
        TopicConfig present = onlyBroker().topics().get(name);
        onlyBroker()
                .call(new CreateTopic(
                        present.withPermission(Permission.READ)
                                .withAttributes(Map.of("-message.type", "", "+reserve.time", "2000")),
                        "",
                        null));
        TopicConfig changed = onlyBroker().topics().get(name);

        start(first);
        assertThat(onlyBroker().topics().get(name)).isEqualTo(changed);
        start(first.withAttribute(WINDOW, "10m"));
        assertThat(stored().queues()).hasSize(2);
        start(first.withQueues(6));
        assertThat(stored().queues()).hasSize(6);
        assertThat(stored().attributes()).isEqualTo(Map.of("reserve.time", "2000", WINDOW, "10m"));
    }

    /** The first step lasts a route grace period, so a start that waited would end in the last one. */
    @Test
    void startDoesNotWaitForKeysThatGather() {
        DeclaredTopic ordered = declared.withAttribute("message.type", "FIFO").withAttribute("order.gather", "always");
        start(ordered);
        sendMessages(1);

        start(ordered.withQueues(12));

        assertThat(stored().queues()).hasSize(12);
        await().until(() -> onlyBroker()
                        .read(new GetSlots(name), GetSlots::decodeStatus)
                        .get(0)
                        .kind()
                == SlotMove.Kind.STEP);
    }

    @Test
    void twoApplicationsDoNotMakeEachOthersDeclarationNew() {
        start(declared);
        start(declared.withQueues(4));
        setQueues(2);
        start(declared.withQueues(4));
        start(declared);
        assertThat(stored().queues()).hasSize(2);
    }

    @Test
    void topicWithoutARecordDoesNotGetBackQueuesThatHadMessages() {
        admin.topics().create(name, 8);
        sendMessages(40);
        setQueues(2);

        start(declared);
        assertThat(stored().queues()).hasSize(2);
        start(declared.withQueues(12));
        assertThat(stored().queues()).hasSize(12);
    }

    @Test
    void topicThatIsCreatedAgainHasNoEarlierDeclarations() {
        start(declared);
        admin.topics().delete(name);
        admin.topics().create(name, 2);
        start(declared);
        assertThat(stored().queues()).hasSize(8);
    }

    @Test
    void unusedTopicReachesANewBrokerGroupButDoesNotReturnToOne() throws Exception {
        startOwnCluster("a");
        start(declared);
        setQueues(2);
        startBroker("b");
        start(declared);
        assertThat(stored().queues()).map(TopicDescription.Queue::broker).containsExactly("a", "a", "b", "b");

        broker("a").call(new DeleteTopicInBroker(name));
        start(declared);
        assertThat(stored().queues()).map(TopicDescription.Queue::broker).containsExactly("b", "b");
    }

    @Test
    void brokerGroupThatWasDownAtTheCreationKeepsTheOperatorsChange() throws Exception {
        startOwnCluster("a", "b");
        admin.topics().create(topic, 1);
        stopBroker("b");
        start(declared);
        setQueues(2);
        start(declared);
        startBroker("b");
        await().ignoreExceptions().until(() -> stored().queues().size() == 4);

        start(declared);
        assertThat(stored().queues()).hasSize(4);
    }
}
