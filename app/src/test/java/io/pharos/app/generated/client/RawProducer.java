package io.pharos.app.generated.client;

import io.pharos.app.generated.model.Deferred;
import io.pharos.app.generated.model.Message;
import io.pharos.app.generated.model.Model;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Send;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.RecallMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.SysFlag;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The requests of a producer. */
public record RawProducer(Wire wire) {
    private static final String GROUP = "producers";

    public Send.Receipt send(Send send, long now) {
        boolean batch = send.messages().size() > 1;
        Message first = send.messages().get(0);
        Map<String, String> properties = batch ? new TreeMap<>() : Messages.propertiesOf(first);
        properties.putAll(
                switch (send.timing()) {
                    case NOW -> Map.of();
                    case DELAYED -> Map.of(MessageProperties.DELAY, Integer.toString(send.minutes()));
                    case TIMED ->
                        Map.of(MessageProperties.TIMER_DELAY_MILLIS, Long.toString(Model.minutes(send.minutes())));
                    case HALF -> Map.of(MessageProperties.HALF, "true", MessageProperties.PRODUCER_GROUP, GROUP);
                });
        if (send.idempotencyKey() != null) {
            properties.put("IDEMPOTENCY_KEY", send.idempotencyKey());
        }
        SendMessage request = new SendMessage(
                batch ? SendMessage.Form.BATCH : SendMessage.Form.SHORT,
                GROUP,
                send.queue().topic(),
                "TBW102",
                1,
                send.queue().id(),
                send.timing() == Send.Timing.HALF ? SysFlag.PREPARED : 0,
                now,
                0,
                MessageProperties.format(properties),
                0,
                false,
                null,
                batch,
                ByteBuffer.wrap(batch ? Messages.batchOf(send.messages()) : Messages.bodyOf(first)));
        SendMessage.Answer answer = SendMessage.Answer.from(
                wire.call(send.queue().broker(), request).ext());
        // A replica answers a repeat with its own address in the id, so only the log offsets are kept.
        String offsetId = Stream.of(answer.msgId().split(",", -1))
                .map(id -> Long.toString(MessageId.parse(id).physicalOffset()))
                .collect(Collectors.joining(","));
        return new Send.Receipt(offsetId, answer.queueId(), answer.queueOffset(), answer.recallHandle());
    }

    /** Returns whether the broker has accepted the recall. */
    public boolean recall(Deferred timer) {
        QueueRef queue = timer.send().queue();
        RecallMessage request =
                new RecallMessage(GROUP, queue.topic(), timer.receipt().recallHandle());
        return wire.call(queue.broker(), request, ResponseCode.ILLEGAL_OPERATION, ResponseCode.TOPIC_NOT_EXIST)
                        .code()
                == ResponseCode.SUCCESS;
    }

    /** Returns whether the broker has accepted the decision. */
    public boolean decide(Deferred half, boolean commit) {
        QueueRef queue = half.send().queue();
        EndTransaction request = new EndTransaction(
                queue.topic(),
                GROUP,
                half.receipt().offset(),
                Long.parseLong(half.receipt().offsetId()),
                commit ? SysFlag.COMMIT : SysFlag.ROLLBACK,
                false,
                Messages.idOf(half.message()));
        return wire.call(queue.broker(), request, ResponseCode.ILLEGAL_OPERATION, ResponseCode.SYSTEM_ERROR)
                        .code()
                == ResponseCode.SUCCESS;
    }
}
