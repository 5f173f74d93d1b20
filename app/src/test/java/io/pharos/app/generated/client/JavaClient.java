package io.pharos.app.generated.client;

import io.pharos.app.generated.cluster.Cluster;
import io.pharos.app.generated.cluster.Patience;
import io.pharos.app.generated.model.Deferred;
import io.pharos.app.generated.model.Delivery;
import io.pharos.app.generated.model.Message;
import io.pharos.app.generated.model.Model;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import io.pharos.app.generated.model.Send;
import io.pharos.client.ClientBuilder;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.error.BrokerException;
import io.pharos.client.internal.Futures;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.TransactionChecker;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.frame.ResponseCode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/** An application of Pharos's Java client. It connects when it is first used, and again after {@link #close}. */
public final class JavaClient implements Producer, AutoCloseable {
    /** Starts the handle of each message that it has popped. */
    static final String HANDLE = "java:";

    private final Cluster cluster;
    private final Function<String, List<QueueRef>> routes;
    private final Function<String, List<QueueRef>> keyLayouts;
    private final List<PoppedMessage> popped = new ArrayList<>();
    private PharosClient client;
    private io.pharos.client.producer.Producer producer;

    JavaClient(Cluster cluster, Function<String, List<QueueRef>> routes, Function<String, List<QueueRef>> keyLayouts) {
        this.keyLayouts = keyLayouts;
        this.cluster = cluster;
        this.routes = routes;
    }

    private PharosClient client() {
        if (client == null) {
            ClientBuilder builder = PharosClient.builder(
                            String.join(";", cluster.admin().nameServers()))
                    .requestTimeout(Patience.LONG);
            client = (cluster.credential() == null ? builder : builder.credentials(cluster.credential())).connect();
        }
        return client;
    }

    private io.pharos.client.producer.Producer producer() {
        if (producer == null) {
            producer = client().producer()
                    .sendTimeout(Patience.LONG)
                    .linger(Duration.ofMillis(1))
                    .autoCreateTopics(false)
                    .start();
        }
        return producer;
    }

    /** Sends one message that is no half message. An ordering key chooses its queue. */
    @Override
    public Send.Receipt send(Send send, long now) {
        return receiptOf(send, producer().send(messageOf(send, now)));
    }

    /** As {@link #send}, without waiting. */
    public CompletableFuture<Send.Receipt> sendAsync(Send send, long now) {
        return producer().sendAsync(messageOf(send, now)).thenApply(receipt -> receiptOf(send, receipt));
    }

    private io.pharos.client.message.Message messageOf(Send send, long now) {
        Message content = send.messages().get(0);
        List<QueueRef> route = keyLayouts.apply(send.queue().topic());
        String orderingKey = IntStream.iterate(0, key -> key + 1)
                .mapToObj(Integer::toString)
                .filter(key -> route.get(key.hashCode() % route.size()).equals(send.queue()))
                .findFirst()
                .orElseThrow();
        var message = io.pharos.client.message.Message.of(send.queue().topic(), Messages.bodyOf(content))
                .withKeys(Messages.keyOf(content))
                .withTag(Messages.tagOf(content))
                .withProperty(Messages.OWN_ID, "true")
                .withOrderingKey(orderingKey);
        if (send.timing() == Send.Timing.DELAYED) {
            message = message.withDelayLevel(send.minutes());
        } else if (send.timing() == Send.Timing.TIMED) {
            message = message.withDeliveryTime(Instant.ofEpochMilli(now + Model.minutes(send.minutes())));
        }
        return send.idempotencyKey() == null ? message : message.withIdempotencyKey(send.idempotencyKey());
    }

    private static Send.Receipt receiptOf(Send send, SendReceipt receipt) {
        Rule.KEYS.expect(
                "the broker group", receipt.queue().brokerName(), send.queue().broker());
        return new Send.Receipt(
                receipt.messageId(), receipt.queue().queueId(), receipt.queueOffset(), receipt.recallHandle());
    }

    @Override
    public boolean recall(Deferred timer) {
        return succeeds(() -> producer().recall(timer.receipt().recallHandle()), ResponseCode.ILLEGAL_OPERATION);
    }

    private static boolean succeeds(Runnable call, int refusal) {
        try {
            call.run();
            return true;
        } catch (BrokerException failure) {
            Rule.REQUEST.check(failure.code() == refusal, failure::getMessage);
            return false;
        }
    }

    /** Starts a producer of the raw producer's group that gives one answer to all checks of these topics. */
    public void answerChecks(boolean commit, Collection<String> topics) {
        TransactionChecker.Outcome outcome =
                commit ? TransactionChecker.Outcome.COMMIT : TransactionChecker.Outcome.ROLLBACK;
        producer = client().producer()
                .group(RawProducer.GROUP)
                .transactionChecker(message -> outcome, topics.toArray(String[]::new))
                .start();
    }

    private ConsumerBuilder consumer(String group, String topic, boolean fromLatest) {
        return client().consumer(group)
                .subscribe(topic)
                .startFrom(fromLatest ? StartPosition.LATEST : StartPosition.EARLIEST);
    }

    private static Delivery deliveryOf(ReceivedMessage message, String handle) {
        QueueRef queue = new QueueRef(
                message.topic(), message.queue().brokerName(), message.queue().queueId());
        return new Delivery(Messages.parse(message.body()), queue, message.queueOffset(), message.retries(), handle);
    }

    /** A polling consumer that commits only when it is told to. */
    public Polling startPolling(String group, String topic, boolean fromLatest) {
        PollConsumer consumer =
                consumer(group, topic, fromLatest).manualCommit().startPolling();
        Patience.until(
                "the consumer has all queues",
                () -> consumer.assignment().size() == routes.apply(topic).size());
        return new Polling(consumer);
    }

    /** A running polling consumer. */
    public record Polling(PollConsumer consumer) implements AutoCloseable {
        private static MessageQueue queueOf(QueueRef queue) {
            return new MessageQueue(queue.topic(), queue.broker(), queue.id());
        }

        public long position(QueueRef queue) {
            return consumer.position(queueOf(queue));
        }

        /** The messages that have arrived, if any. */
        public List<Delivery> poll() {
            return consumer.poll(Duration.ofMillis(20)).stream()
                    .map(message -> deliveryOf(message, ""))
                    .toList();
        }

        public void commit(QueueRef queue) {
            consumer.commit(queueOf(queue), position(queue));
        }

        @Override
        public void close() {
            consumer.close();
        }
    }

    /** Each call starts a consumer. The topic must be on one broker group. */
    Popper popper(String group, String topic, boolean fromLatest) {
        return new Popper() {
            @Override
            public List<Delivery> pop(int queueId, int max, int invisibleMinutes) {
                List<Delivery> deliveries = new ArrayList<>();
                try (PopConsumer consumer = consumer(group, topic, fromLatest).startPopping()) {
                    for (PoppedMessage message :
                            consumer.receive(max, Duration.ofMinutes(invisibleMinutes), Duration.ZERO)) {
                        deliveries.add(deliveryOf(message.message(), HANDLE + popped.size()));
                        popped.add(message);
                    }
                }
                return Popper.sorted(deliveries);
            }

            @Override
            public boolean acknowledge(Delivery delivery) {
                return accepts(delivery, PopConsumer::ack);
            }

            @Override
            public List<Boolean> acknowledgeAll(List<Delivery> deliveries) {
                try (PopConsumer consumer = consumer(group, topic, false).startPopping()) {
                    List<CompletableFuture<Void>> results = deliveries.stream()
                            .map(delivery -> consumer.ackAsync(messageOf(delivery)))
                            .toList();
                    return results.stream()
                            .map(result -> succeeds(() -> Futures.join(result), PopCodes.NO_MESSAGE))
                            .toList();
                }
            }

            private PoppedMessage messageOf(Delivery delivery) {
                return popped.get(Integer.parseInt(delivery.handle().substring(HANDLE.length())));
            }

            @Override
            public boolean changeInvisibleTime(Delivery delivery, int minutes, boolean suspend) {
                return accepts(
                        delivery,
                        (consumer, message) -> consumer.changeInvisibleTime(message, Duration.ofMinutes(minutes)));
            }

            @Override
            public boolean canSuspend() {
                return false;
            }

            private boolean accepts(Delivery delivery, BiConsumer<PopConsumer, PoppedMessage> call) {
                PoppedMessage message = messageOf(delivery);
                try (PopConsumer consumer = consumer(group, topic, false).startPopping()) {
                    return succeeds(() -> call.accept(consumer, message), PopCodes.NO_MESSAGE);
                }
            }
        };
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
        client = null;
        producer = null;
    }
}
