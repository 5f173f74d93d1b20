package io.pharos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.error.BrokerException;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.error.TopicNotFoundException;
import io.pharos.client.message.Message;
import io.pharos.protocol.broker.PollingInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PopConsumerTest extends ClusterFixture {
    @Test
    void consumersShareAQueueAndUnacknowledgedMessagesReturn() {
        send(cluster.topic("Shared", 1), 0, 3);
        PopConsumer first = client.consumer("sharing").subscribe("Shared").startPopping();
        PopConsumer second = client.consumer("sharing").subscribe("Shared").startPopping();

        List<PoppedMessage> held = first.receive(2, TIMEOUT, TIMEOUT);
        List<PoppedMessage> rest = second.receive(32, TIMEOUT, TIMEOUT);
        assertThat(texts(held)).containsExactly("0", "1");
        assertThat(texts(rest)).containsExactly("2");
        assertThat(second.receive(1, TIMEOUT, Duration.ZERO)).isEmpty();

        first.ack(held.get(0));
        second.ack(rest.get(0));
        first.changeInvisibleTime(held.get(1), Duration.ofMillis(200));
        PoppedMessage again = second.receive(1, TIMEOUT, TIMEOUT).get(0);
        assertThat(again.message().text()).isEqualTo("1");
        assertThat(again.message().retries()).isEqualTo(1);
        assertThatThrownBy(() -> first.ack(held.get(1)))
                .isInstanceOf(BrokerException.class)
                .hasMessageContaining("delivered again");
        second.ack(again);
        await().until(() -> cluster.offset("sharing", "Shared") == 3);
    }

    @Test
    void aWaitingReceiveGetsAMatchingMessageOfAnyTopic() {
        PopConsumer consumer = client.consumer("waiting")
                .subscribe(cluster.topic("Quiet", 2))
                .subscribe(cluster.topic("Tagged", 2), "wanted")
                .startPopping();
        CompletableFuture<List<PoppedMessage>> waiting =
                CompletableFuture.supplyAsync(() -> consumer.receive(32, TIMEOUT, TIMEOUT));
        await().until(() -> "1"
                .equals(cluster.call(new PollingInfo("waiting", "Tagged", -1))
                        .ext()
                        .get("pollingNum")));

        producer.send(Message.of("Tagged", "no").withTag("other"));
        producer.send(Message.of("Tagged", "yes").withTag("wanted"));

        assertThat(texts(waiting.join())).containsExactly("yes");
    }

    @Test
    void anOrderedQueueWaitsForTheAcknowledgement() {
        send(cluster.topic("InOrder", 1), 0, 2);
        PopConsumer consumer = client.consumer("ordered").subscribe("InOrder").startPoppingInOrder();
        PoppedMessage first = consumer.receive(1, TIMEOUT, TIMEOUT).get(0);

        assertThat(consumer.receive(1, TIMEOUT, Duration.ZERO)).isEmpty();
        consumer.ack(first);
        assertThat(texts(consumer.receive(1, TIMEOUT, TIMEOUT))).containsExactly("1");
    }

    @Test
    void ackAndReceiveUnblocksAnOrderedQueue() {
        send(cluster.topic("NextInOrder", 1), 0, 2);
        PopConsumer consumer = client.consumer("next").subscribe("NextInOrder").startPoppingInOrder();
        List<PoppedMessage> first = consumer.receive(1, TIMEOUT, TIMEOUT);

        assertThat(texts(consumer.ackAndReceive(first, 1, TIMEOUT, Duration.ZERO)))
                .containsExactly("1");
    }

    @Test
    void ackAndReceiveGivesNewMessagesBackIfAReceiptIsStale() {
        send(cluster.topic("Stale", 1), 0, 4);
        PopConsumer consumer = client.consumer("stale").subscribe("Stale").startPopping();
        Duration hour = Duration.ofHours(1);
        List<PoppedMessage> held = consumer.receive(2, hour, TIMEOUT);
        consumer.changeInvisibleTime(held.get(1), Duration.ZERO);
        assertThat(texts(consumer.receive(1, hour, TIMEOUT))).containsExactly("1");

        assertThatThrownBy(() -> consumer.ackAndReceive(held, 2, hour, TIMEOUT))
                .isInstanceOf(BrokerException.class)
                .hasMessageContaining("delivered again");

        List<PoppedMessage> returned = receive(consumer, 2);
        assertThat(texts(returned)).containsExactlyInAnyOrder("2", "3");
        assertThat(returned).allMatch(popped -> popped.message().retries() == 0);
        await().until(() -> cluster.offset("stale", "Stale") == 1);
    }

    @Test
    void latestStartsAtTheMessagesAfterTheGroupsFirstStart() {
        send(cluster.topic("Latest", 2), 0, 3);
        ConsumerBuilder builder = client.consumer("latest").subscribe("Latest").startFrom(StartPosition.LATEST);
        builder.startPopping().close();
        send("Latest", 3, 4);

        assertThat(texts(builder.startPopping().receive(32, TIMEOUT, TIMEOUT))).containsExactly("3");
    }

    @Test
    void staleReceiptFailsAloneAmongManyAcknowledgements() {
        send(cluster.topic("Many", 1), 0, 100);
        PopConsumer consumer = client.consumer("many").subscribe("Many").startPopping();
        List<PoppedMessage> held = receive(consumer, 100);
        assertThat(texts(held)).isEqualTo(numbers(0, 100));
        consumer.changeInvisibleTime(held.get(50), Duration.ZERO);
        PoppedMessage again = consumer.receive(1, TIMEOUT, TIMEOUT).get(0);

        List<CompletableFuture<Void>> results =
                held.stream().map(consumer::ackAsync).toList();

        for (int i = 0; i < results.size(); i++) {
            if (i == 50) {
                assertThat(results.get(i))
                        .failsWithin(TIMEOUT)
                        .withThrowableThat()
                        .withMessageContaining("delivered again");
            } else {
                assertThat(results.get(i)).succeedsWithin(TIMEOUT);
            }
        }
        await().until(() -> cluster.offset("many", "Many") == 50);
        consumer.ack(again);
        await().until(() -> cluster.offset("many", "Many") == 100);
    }

    @Test
    void closeWaitsForAcknowledgements() {
        send(cluster.topic("Closing", 1), 0, 100);
        PopConsumer consumer = client.consumer("closing").subscribe("Closing").startPopping();
        List<CompletableFuture<Void>> results =
                receive(consumer, 100).stream().map(consumer::ackAsync).toList();

        consumer.close();

        assertThat(results).allSatisfy(result -> assertThat(result).isCompleted());
        await().until(() -> cluster.offset("closing", "Closing") == 100);
    }

    private static List<PoppedMessage> receive(PopConsumer consumer, int count) {
        List<PoppedMessage> all = new ArrayList<>();
        while (all.size() < count) {
            assertThat(all.addAll(consumer.receive(1_000, TIMEOUT.multipliedBy(10), TIMEOUT)))
                    .isTrue();
        }
        return all;
    }

    @Test
    void mistakesAreRefused() {
        assertThatThrownBy(() -> client.consumer("g").subscribe("Absent").startPopping())
                .isInstanceOf(TopicNotFoundException.class);
        assertThatThrownBy(() -> client.consumer("g").subscribe("T").broadcast().startPopping())
                .isInstanceOf(InvalidArgumentException.class);
        PopConsumer invalid = client.consumer("g")
                .subscribeWhere(cluster.topic("Sql", 1), "a >")
                .startPopping();
        assertThatThrownBy(() -> invalid.receive(1, TIMEOUT, TIMEOUT)).isInstanceOf(BrokerException.class);
    }

    private static List<String> texts(List<PoppedMessage> messages) {
        return messages.stream().map(popped -> popped.message().text()).toList();
    }
}
