package io.pharos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.error.BrokerException;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.message.Message;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.GroupForbidden;
import io.pharos.protocol.broker.InvokeBrokerToResetOffset;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.TopicConfig;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

class PollConsumerTest extends ClusterFixture {
    @Test
    void latestSkipsNothingInAQueueThatWasAddedWhileTheGroupWasStopped() {
        ConsumerBuilder builder =
                client.consumer("grown").subscribe(cluster.topic("Grown", 1)).startFrom(StartPosition.LATEST);
        builder.startPolling().close();
        cluster.topic("Grown", 2);
        await().until(() -> client.queues("Grown").size() == 2);
        assertThat(producer.send(Message.of("Grown", "added").withOrderingKey("1"))
                        .queue()
                        .queueId())
                .isEqualTo(1);

        assertThat(pollText(builder.startPolling(), 1)).containsExactly("added");
    }

    @Test
    void assignsSeeksAndCommitsInBothDirections() {
        send(cluster.topic("Manual", 1), 0, 10);
        MessageQueue queue = client.queues("Manual").get(0);
        PollConsumer consumer = client.consumer("manual").manualCommit().startPolling();
        consumer.assign(List.of(queue));

        assertThat(pollText(consumer, 6)).isEqualTo(numbers(0, 6));
        assertThat(cluster.offset("manual", "Manual")).isEqualTo(-1);
        consumer.commit();
        assertThat(cluster.offset("manual", "Manual")).isEqualTo(6);
        consumer.seek(queue, 2);
        assertThat(pollText(consumer, 2)).isEqualTo(numbers(2, 4));
        consumer.commit(queue, 3);
        consumer.seek(queue, StartPosition.at(Instant.EPOCH));
        assertThat(consumer.position(queue)).isZero();
        consumer.seek(queue, StartPosition.LATEST);
        assertThat(consumer.position(queue)).isEqualTo(10);
        assertThatThrownBy(() -> consumer.assign(List.of(new MessageQueue("Manual", "a", 1))))
                .isInstanceOf(InvalidArgumentException.class);
        consumer.close();
        assertThat(cluster.offset("manual", "Manual")).isEqualTo(3);
    }

    @Test
    void bulkPullIsLimitedByBytesAlone() {
        String topic = cluster.topic("Bulk", 1);
        // A pull may end before a large batch, which the broker does not unpack on its event loop.
        for (int from = 0; from < 100; from += 10) {
            send(topic, from, from + 10);
        }
        assertThat(pulled(0, 1 << 20)).isEqualTo(32);
        assertThat(pulled(PullMessage.BULK, 1 << 20)).isEqualTo(100);
        assertThat(pulled(PullMessage.BULK, 1)).isOne();
    }

    private static long pulled(int flag, int maxBytes) {
        Command response = cluster.call(new PullMessage(
                false, "bulk", "Bulk", 0, 0, 64, PullMessage.SUBSCRIPTION | flag, 0, 0, "*", 0, "TAG", maxBytes));
        return PullMessage.Answer.from(response.ext()).nextOffset();
    }

    @Test
    void latestWithManualCommitsIsFixedByTheFirstMember() {
        send(cluster.topic("Pinned", 1), 0, 2);
        ConsumerBuilder builder = client.consumer("pinned")
                .subscribe("Pinned")
                .startFrom(StartPosition.LATEST)
                .manualCommit();
        builder.startPolling().close();
        send("Pinned", 2, 4);
        assertThat(pollText(builder.startPolling(), 2)).isEqualTo(numbers(2, 4));
    }

    @Test
    void refusedPullsAreVisibleUntilTheySucceed() {
        cluster.topic("Banned", 1);
        client.consumer("banned").subscribe("Banned").startPolling().close();
        cluster.call(new GroupForbidden("banned", "Banned", false));
        PollConsumer consumer = client.consumer("banned").subscribe("Banned").startPolling();
        await().untilAsserted(() ->
                assertThat(consumer.fetchFailures().values()).singleElement().isInstanceOf(BrokerException.class));
        cluster.call(new GroupForbidden("banned", "Banned", true));
        await().until(() -> consumer.fetchFailures().isEmpty());
    }

    @Test
    void autoCommitCoversOnlyProcessedPolls() {
        send(cluster.topic("Auto", 1), 0, 10);
        ConsumerBuilder builder = client.consumer("auto").subscribe("Auto");
        try (PollConsumer first = builder.startPolling()) {
            poll(first, 4);
        }
        PollConsumer second = builder.startPolling();
        assertThat(pollText(second, 2)).isEqualTo(numbers(4, 6));
        poll(second, 1);
        CompletableFuture.runAsync(second::close, task -> new Thread(task).start())
                .join();

        assertThat(cluster.offset("auto", "Auto")).isEqualTo(6);
    }

    @Test
    void membersRebalanceOnJoinRouteChangeAndLeave() {
        ConsumerBuilder builder = client.consumer("shared").subscribe(cluster.topic("Shared", 2));
        PollConsumer first = builder.startPolling();
        PollConsumer second = builder.startPolling();
        await().until(() -> first.assignment().size() == 1);
        cluster.topic("Shared", 6);
        await().until(() ->
                first.assignment().size() == 3 && second.assignment().size() == 3);
        assertThat(first.assignment()).doesNotContainAnyElementsOf(second.assignment());
        second.close();
        await().until(() -> first.assignment().size() == 6);
    }

    @Test
    void latestDoesNotSkipTheMessageThatCreatesTheTopic() {
        PollConsumer consumer = client.consumer("latest")
                .subscribe("Later")
                .allowMissingTopics()
                .startFrom(StartPosition.LATEST)
                .prefetchBytes(1)
                .startPolling();
        send("Later", 0, 5);
        assertThat(pollText(consumer, 5)).isEqualTo(numbers(0, 5));
    }

    /** The broker records the group's new start when the consumer reads the first queue, which is after the messages. */
    @Test
    void latestSkipsNothingInATopicThatWasCreatedAgain() {
        String topic = cluster.topic("Again", 1);
        PollConsumer consumer = client.consumer("again")
                .subscribe(topic)
                .manualCommit()
                .startFrom(StartPosition.LATEST)
                .startPolling();
        cluster.deleteTopic(topic);
        await().until(() -> !consumer.fetchFailures().isEmpty());
        setQueues(topic, 2, Permission.WRITE);
        await().until(() -> consumer.assignment().isEmpty());
        for (String key : numbers(0, 2)) {
            await().ignoreExceptions()
                    .until(() -> producer.send(Message.of(topic, key).withOrderingKey(key)) != null);
        }

        setQueues(topic, 1, Permission.READ);
        assertThat(pollText(consumer, 1)).containsExactly("0");
        await().until(() -> cluster.offset("again", topic) >= 0);
        setQueues(topic, 2, Permission.READ);

        assertThat(pollText(consumer, 1)).containsExactly("1");
    }

    private static void setQueues(String topic, int queues, int permission) {
        TopicConfig config = new TopicConfig(topic, queues, queues, permission, 0, false, "SINGLE_TAG", Map.of());
        assertThat(cluster.call(new CreateTopic(config, "TBW102", null)).code()).isZero();
    }

    /** The consumer reaches the broker only once the topic exists, so the broker may record the group's start too late. */
    @RepeatedTest(10)
    void latestListenerDoesNotSkipTheMessageThatCreatesTheTopic(RepetitionInfo repetition) {
        String topic = "Later" + repetition.getCurrentRepetition();
        Queue<String> received = new ConcurrentLinkedQueue<>();
        ConsumerBuilder builder =
                client.consumer(topic).subscribe(topic).allowMissingTopics().startFrom(StartPosition.LATEST);
        boolean pops = repetition.getCurrentRepetition() % 2 == 0;
        (pops ? builder.usePop(TIMEOUT) : builder).listen(message -> received.add(message.text()));
        send(topic, 0, 1);
        await().untilAsserted(() -> assertThat(received).containsExactly("0"));
    }

    @Test
    void commitsTheSameOffsetAgainAfterAReset() {
        String topic = cluster.topic("Recommit", 1);
        send(topic, 0, 3);
        PollConsumer consumer =
                client.consumer("recommit").subscribe(topic).manualCommit().startPolling();
        assertThat(pollText(consumer, 3)).isEqualTo(numbers(0, 3));
        consumer.commit();
        cluster.call(new InvokeBrokerToResetOffset("recommit", topic, 0, 0L, 0, true));
        assertThat(pollText(consumer, 3)).isEqualTo(numbers(0, 3));
        consumer.commit();
        assertThat(cluster.offset("recommit", topic)).isEqualTo(3);
    }
}
