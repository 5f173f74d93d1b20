package io.pharos.app.generated.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.app.generated.model.Delivery;
import io.pharos.app.generated.model.Message;
import io.pharos.app.generated.model.Model;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Send;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopLiteMessage;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lite.ChangeLiteSubscriptions;
import io.pharos.protocol.internal.lite.LiteSubscription;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** The requests of the producers and consumers of lite topics. */
public record RawLiteClient(Wire wire, QueueRef parent, String group) {
    public void send(String name, Message message, long now) {
        new RawProducer(wire)
                .send(
                        new Send(parent, List.of(message), Send.Timing.NOW, 0, null),
                        Map.of(LiteTopics.PROPERTY, name),
                        now);
    }

    /** Returns the names that the broker says the consumer has lost. {@code start} can be null. */
    public List<String> change(
            int consumer, LiteSubscription.Action action, Collection<String> names, LiteSubscription.Start start) {
        LiteSubscription change =
                new LiteSubscription(action, idOf(consumer), group, parent.topic(), List.copyOf(names), start);
        return ChangeLiteSubscriptions.evicted(wire.call(parent.broker(), new ChangeLiteSubscriptions(List.of(change)))
                .ext());
    }

    private String idOf(int consumer) {
        return group + "-" + consumer;
    }

    /** The topic of a delivery's queue is its lite topic, and its offset counts there. */
    public List<Delivery> pop(int consumer, int maxPerName, int invisibleMinutes) {
        PopLiteMessage request = new PopLiteMessage(
                idOf(consumer),
                group,
                parent.topic(),
                PopMessage.MAX_MESSAGES,
                maxPerName,
                Model.minutes(invisibleMinutes),
                0,
                0,
                null,
                false);
        Command response = wire.call(parent.broker(), request, PopCodes.POLLING_TIMEOUT);
        PopLiteMessage.Answer answer = PopLiteMessage.Answer.from(response.ext());
        List<Delivery> deliveries = new ArrayList<>();
        for (MessageRecord record : Records.of(response.body())) {
            AckMessage ack = answer.ack(group, record, parent.broker());
            deliveries.add(new Delivery(
                    Messages.parse(UTF_8.decode(record.body()).toString()),
                    new QueueRef(ack.liteTopic(), parent.broker(), 0),
                    ack.offset(),
                    Integer.parseInt(answer.retries().split(";", -1)[deliveries.size()]),
                    ack.receipt().text()));
        }
        return Popper.sorted(deliveries);
    }

    /** Returns whether the broker has accepted the receipt. */
    public boolean acknowledge(Delivery delivery) {
        AckMessage request = new AckMessage(
                group,
                parent.topic(),
                0,
                delivery.offset(),
                PopReceipt.parse(delivery.handle()),
                delivery.queue().topic());
        return wire.call(parent.broker(), request, PopCodes.NO_MESSAGE).code() == ResponseCode.SUCCESS;
    }

    /** Registers a consumer that subscribes to the parent, as a lite simple consumer does. */
    public RawPullConsumer register() {
        RawPullConsumer consumer = new RawPullConsumer(wire, group, 1, true);
        consumer.heartbeat(parent.broker(), List.of(parent.topic()));
        return consumer;
    }
}
