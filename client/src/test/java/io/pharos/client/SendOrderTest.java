package io.pharos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.client.consumer.PushConsumer;
import io.pharos.client.error.PharosException;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.producer.Producer;
import io.pharos.client.producer.Transaction;
import io.pharos.client.producer.TransactionChecker;
import io.pharos.client.producer.TransactionChecker.Outcome;
import io.pharos.suite.internal.Tags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every way to send keeps the order of a key. The simulations of the producer cover retries and batches. */
@Tag(Tags.INTEGRATION)
class SendOrderTest extends ClusterFixture {
    private final String group = "g" + UUID.randomUUID();
    private final String topic = cluster.topic("t" + UUID.randomUUID(), 4);

    private Producer transactional(TransactionChecker checker, Duration sendTimeout) {
        return client.producer()
                .group(group)
                .sendTimeout(sendTimeout)
                .transactionChecker(checker, topic)
                .start();
    }

    private Message keyed(Object body) {
        return Message.of(topic, body.toString()).withOrderingKey("key");
    }

    private List<String> texts(int count) {
        return read(topic, count).stream().map(ReceivedMessage::text).toList();
    }

    private static void restartBroker(Map<String, String> settings) throws Exception {
        cluster.broker.close();
        cluster.startBroker(settings);
    }

    @Test
    void commitsThatARestartInterruptsAreNotOvertaken() throws Exception {
        Producer checkout = transactional(message -> Outcome.UNKNOWN, TIMEOUT);
        for (int round = 0; round < 2; round++) {
            List<Transaction> interrupted =
                    List.of(checkout.begin(keyed(4 * round)), checkout.begin(keyed(4 * round + 1)));
            cluster.broker.close();
            interrupted.forEach(open -> assertThatThrownBy(open::commit).isInstanceOf(PharosException.class));
            cluster.startBroker(Map.of());

            commitInTheBackgroundIfNecessary(checkout.begin(keyed(4 * round + 2)));
            checkout.send(keyed(4 * round + 3));
        }

        assertThat(texts(8)).isEqualTo(numbers(0, 8));
    }

    private static void commitInTheBackgroundIfNecessary(Transaction transaction) {
        try {
            transaction.commit();
        } catch (UnavailableException waiting) {
            assertThat(waiting).hasMessageContaining("in the background");
        }
    }

    @Test
    void transactionInDoubtHoldsOnlyItsOwnKey() {
        AtomicReference<Outcome> outcome = new AtomicReference<>(Outcome.UNKNOWN);
        Producer checkout = transactional(message -> outcome.get(), Duration.ofSeconds(3));
        await().ignoreExceptions().until(() -> checkout.begin(keyed(0)), open -> {
            open.close();
            return true;
        });

        assertThatThrownBy(() -> checkout.send(keyed("refused"))).hasMessageContaining("would overtake a transaction");
        String other = cluster.topic("t" + UUID.randomUUID(), 1);
        await().ignoreExceptions()
                .untilAsserted(() -> checkout.send(Message.of(other, "free").withOrderingKey("key")));
        outcome.set(Outcome.COMMIT);
        await().ignoreExceptions().untilAsserted(() -> checkout.send(keyed(1)));

        assertThat(texts(2)).startsWith("0", "1");
    }

    @Test
    void runningTransactionHoldsNothingAndAReservationFixesTheOrder() {
        Producer checkout = transactional(message -> Outcome.UNKNOWN, TIMEOUT);
        Transaction first = checkout.begin(keyed(2));
        checkout.send(keyed(0));
        checkout.begin(keyed(1)).commit();
        Transaction dropped = checkout.begin(keyed("dropped"));
        Transaction second = checkout.begin(keyed(3));

        first.reserveOrder();
        dropped.reserveOrder();
        assertThatThrownBy(second::commit).hasMessageContaining("in the background");
        first.commit();
        dropped.rollback();
        checkout.send(keyed(4));

        assertThat(texts(5)).isEqualTo(numbers(0, 5));
    }

    @Test
    void checksCommitTheTransactionsOfACrashedProducerInOrder() throws Exception {
        restartBroker(
                Map.of("transactionTimeOut", "100", "transactionCheckInterval", "100", "transactionCheckMax", "9999"));
        try {
            Producer crashed = transactional(message -> Outcome.UNKNOWN, TIMEOUT);
            numbers(0, 3).forEach(body -> crashed.begin(keyed(body)));
            crashed.close();

            List<String> checks = new CopyOnWriteArrayList<>();
            Producer unused = transactional(
                    message -> {
                        checks.add(message.text());
                        return checks.size() <= 3 && message.text().equals("0") ? Outcome.UNKNOWN : Outcome.COMMIT;
                    },
                    TIMEOUT);

            assertThat(texts(3)).isEqualTo(numbers(0, 3));
        } finally {
            restartBroker(Map.of());
        }
    }

    @Test
    void equalDelaysKeepTheOrder() {
        List<CompletableFuture<?>> sends = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            sends.add(producer.sendAsync(
                    keyed(i).withDelay(Duration.ofMillis(200)).withOrderingKey("timer")));
            sends.add(producer.sendAsync(keyed(i).withDelayLevel(1).withOrderingKey("level")));
        }
        sends.forEach(CompletableFuture::join);

        List<ReceivedMessage> arrived = read(topic, 100);
        for (String key : List.of("timer", "level")) {
            assertThat(arrived)
                    .filteredOn(message -> message.orderingKey().orElseThrow().equals(key))
                    .map(ReceivedMessage::text)
                    .isEqualTo(numbers(0, 50));
        }
    }

    @Test
    void requestsAndForwardedMessagesKeepTheOrder() {
        String requests = cluster.topic("t" + UUID.randomUUID(), 4);
        PushConsumer unused = client.consumer(group).subscribe(requests).listenInOrder(request -> {
            producer.send(Message.of(topic, request.body()).withPropertiesOf(request));
            producer.reply(request, request.body());
        });
        List<String> replies = new CopyOnWriteArrayList<>();

        numbers(0, 30).stream()
                .map(body -> producer.requestAsync(Message.of(requests, body).withOrderingKey("key"), TIMEOUT))
                .toList()
                .forEach(reply -> replies.add(reply.join().text()));

        assertThat(replies).isEqualTo(numbers(0, 30));
        assertThat(texts(30)).isEqualTo(numbers(0, 30));
        ReceivedMessage source = read(topic, 1).get(0);
        assertThat(source.orderingKey()).hasValue("key");
        Message copy = Message.of(topic, "copy");
        assertThat(copy.withOrderingKey("own").withPropertiesOf(source).orderingKey())
                .hasValue("own");
        assertThat(copy.withPropertiesOf(source).withPriority(1).orderingKey()).isEmpty();
        assertThat(copy.withPropertiesOf(source).withLiteTopic("lite").orderingKey())
                .isEmpty();
    }
}
