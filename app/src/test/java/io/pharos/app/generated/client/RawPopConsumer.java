package io.pharos.app.generated.client;

import io.pharos.app.generated.cluster.Patience;
import io.pharos.app.generated.model.Delivery;
import io.pharos.app.generated.model.Model;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.BatchAck;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.PeekMessage;
import io.pharos.protocol.broker.PollingInfo;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.keys.KeyRuns;
import io.pharos.protocol.internal.pop.NamedPop;
import io.pharos.protocol.internal.pull.BulkPop;
import io.pharos.protocol.internal.pull.CarriedAcks;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The requests of a consumer that pops from one broker group. */
public record RawPopConsumer(Wire wire, String group, String topic, String broker) implements Popper {
    @Override
    public List<Delivery> pop(int queueId, int max, int invisibleMinutes) {
        return deliveries(wire.call(broker, popOf(queueId, max, invisibleMinutes), PopCodes.POLLING_TIMEOUT));
    }

    /** Whether a pop is that of Pharos's listener, which accepts runs. Otherwise it is that of Apache RocketMQ's consumers. */
    public static boolean isBulk(int max) {
        return max > PopMessage.MAX_MESSAGES;
    }

    private Request popOf(int queueId, int max, int invisibleMinutes) {
        PopMessage pop = request(queueId, Math.min(max, PopMessage.MAX_MESSAGES), invisibleMinutes, 0);
        return isBulk(max) ? new BulkPop(pop, max, false, KeyRuns.ALWAYS) : pop;
    }

    /** A pop that carries acknowledgements. */
    public Carried popAfter(List<Delivery> finished, int queueId, int max, int invisibleMinutes) {
        Command response = wire.call(
                broker,
                new CarriedAcks(popOf(queueId, max, invisibleMinutes), entriesOf(finished)),
                PopCodes.POLLING_TIMEOUT);
        return new Carried(CarriedAcks.Result.of(response) == CarriedAcks.Result.STORED, deliveries(response));
    }

    /** The response to a pop with acknowledgements. */
    public record Carried(boolean areConfirmed, List<Delivery> deliveries) {}

    /** A pop of all queues by a client that names itself, and subscribes with its first pop. */
    public List<Delivery> popAs(String clientId) {
        return deliveries(wire.call(
                broker,
                new NamedPop(request(ALL_QUEUES, PopMessage.MAX_MESSAGES, 2, 0), clientId, 0),
                PopCodes.POLLING_TIMEOUT));
    }

    /** Begins a long poll for one message, and returns when the broker holds it or has responded. */
    public CompletableFuture<List<Delivery>> poll(int queueId, int invisibleMinutes) {
        PopMessage request = request(queueId, 1, invisibleMinutes, Patience.LONG.toMillis());
        CompletableFuture<Command> response = wire.begin(broker, request);
        Patience.until(
                "the pop waits",
                () -> response.isDone()
                        || !wire.call(broker, new PollingInfo(group, topic, queueId))
                                .ext()
                                .equals(PollingInfo.answer(0)));
        return response.thenApply(done -> deliveries(Wire.checked(request, done, PopCodes.POLLING_TIMEOUT)));
    }

    private PopMessage request(int queueId, int max, int invisibleMinutes, long pollMillis) {
        return new PopMessage(
                group,
                topic,
                queueId,
                max,
                Model.minutes(invisibleMinutes),
                pollMillis,
                0,
                true,
                Subscription.TAG,
                "*",
                false,
                null);
    }

    private List<Delivery> deliveries(Command response) {
        return Popper.sorted(Messages.deliveries(
                broker,
                response,
                record -> PopMessage.Answer.from(response.ext())
                        .receipt(record, broker)
                        .text()));
    }

    public List<Delivery> peek(int queueId) {
        PeekMessage request = new PeekMessage(group, topic, queueId, PopMessage.MAX_MESSAGES);
        return Messages.deliveries(broker, wire.call(broker, request, ResponseCode.PULL_NOT_FOUND), record -> "");
    }

    @Override
    public boolean acknowledge(Delivery delivery) {
        return accepts(ackOf(delivery));
    }

    /** Single acknowledgements find the invalid receipts of a rejected batch. */
    @Override
    public List<Boolean> acknowledgeAll(List<Delivery> deliveries) {
        return accepts(new BatchAck(broker, entriesOf(deliveries)))
                ? Collections.nCopies(deliveries.size(), true)
                : Popper.super.acknowledgeAll(deliveries);
    }

    private List<BatchAck.Entry> entriesOf(List<Delivery> deliveries) {
        return deliveries.stream()
                .map(delivery -> PopReceipt.parse(delivery.handle()))
                .map(receipt -> new BatchAck.Entry(group, topic, receipt, List.of(receipt.offset())))
                .toList();
    }

    @Override
    public boolean changeInvisibleTime(Delivery delivery, int minutes, boolean suspend) {
        return accepts(new ChangeInvisibleTime(ackOf(delivery), Model.minutes(minutes), suspend));
    }

    private AckMessage ackOf(Delivery delivery) {
        return AckMessage.of(group, topic, PopReceipt.parse(delivery.handle()));
    }

    private boolean accepts(Request request) {
        return wire.call(broker, request, PopCodes.NO_MESSAGE).code() == ResponseCode.SUCCESS;
    }
}
