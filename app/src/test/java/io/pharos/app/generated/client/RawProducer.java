package io.pharos.app.generated.client;

import io.pharos.app.generated.model.Deferred;
import io.pharos.app.generated.model.Delivery;
import io.pharos.app.generated.model.Message;
import io.pharos.app.generated.model.Model;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Send;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.RecallMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.priority.Priorities;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.SysFlag;
import io.pharos.protocol.route.Names;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The requests of a producer. */
public record RawProducer(Wire wire) implements Producer {
    static final String GROUP = "producers";

    @Override
    public Send.Receipt send(Send send, long now) {
        return send(send, Map.of(), now);
    }

    /** Sends a message again as Apache RocketMQ's consumers have received it. */
    public Send.Receipt requeue(Send send, long now) {
        return send(send, Map.of("MIN_OFFSET", "0", "MAX_OFFSET", "1"), now);
    }

    public void sendWithTimeToLive(Send send, int minutes, long now) {
        send(send, Map.of("PHAROS_TTL_MS", Long.toString(Model.minutes(minutes))), now);
    }

    /** Stores a retry with an exact delay, as Pharos's client and a drain do. */
    public void sendTimedRetry(String group, Delivery failed, long now) {
        QueueRef retries = new QueueRef(Names.RETRY + group, failed.queue().broker(), 0);
        send(
                new Send(retries, List.of(failed.message()), Send.Timing.TIMED, 3, null),
                Map.of(MessageProperties.RETRY_TOPIC, failed.queue().topic()),
                now);
    }

    /** Names queue 0, and leaves it to the broker to find the queue of the priority. */
    public Send.Receipt sendWithPriority(Send send, int priority, long now) {
        QueueRef first = new QueueRef(send.queue().topic(), send.queue().broker(), 0);
        return send(
                new Send(first, send.messages(), Send.Timing.NOW, 0, null),
                Map.of(Priorities.PROPERTY, Integer.toString(priority)),
                now);
    }

    /** Returns whether the broker has refused a body of this size as illegal. */
    public boolean isTooLarge(QueueRef queue, int bytes, long now) {
        return wire.call(
                                queue.broker(),
                                request(queue, false, 0, Map.of(), new byte[bytes], now),
                                ResponseCode.MESSAGE_ILLEGAL)
                        .code()
                == ResponseCode.MESSAGE_ILLEGAL;
    }

    private static SendMessage request(
            QueueRef queue, boolean batch, int sysFlag, Map<String, String> properties, byte[] body, long now) {
        return new SendMessage(
                batch ? SendMessage.Form.BATCH : SendMessage.Form.SHORT,
                GROUP,
                queue.topic(),
                "TBW102",
                1,
                queue.id(),
                sysFlag,
                now,
                0,
                MessageProperties.format(properties),
                0,
                false,
                null,
                batch,
                ByteBuffer.wrap(body));
    }

    /** The response to a send with a timer name. */
    public record Named(Send.Receipt receipt, boolean replaced) {}

    /** Names a timer by its property, as Apache RocketMQ's producers do. */
    public Named sendNamed(Send send, String name, long now) {
        ExtFields response = store(send, Map.of("PHAROS_TIMER_NAME", name), now);
        return new Named(receiptOf(response), "true".equals(response.get("timerReplaced")));
    }

    Send.Receipt send(Send send, Map<String, String> moreProperties, long now) {
        return receiptOf(store(send, moreProperties, now));
    }

    private ExtFields store(Send send, Map<String, String> moreProperties, long now) {
        boolean batch = send.messages().size() > 1;
        Message first = send.messages().get(0);
        Map<String, String> properties = batch ? new TreeMap<>() : Messages.propertiesOf(first);
        properties.putAll(moreProperties);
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
        SendMessage request = request(
                send.queue(),
                batch,
                send.timing() == Send.Timing.HALF ? SysFlag.PREPARED : 0,
                properties,
                batch ? Messages.batchOf(send.messages()) : Messages.bodyOf(first),
                now);
        return wire.call(send.queue().broker(), request).ext();
    }

    private static Send.Receipt receiptOf(ExtFields response) {
        SendMessage.Answer answer = SendMessage.Answer.from(response);
        // A replica answers a repeat with its own address in the id, so only the log offsets are kept.
        String offsetId = Stream.of(answer.msgId().split(",", -1))
                .map(id -> Long.toString(MessageId.parse(id).physicalOffset()))
                .collect(Collectors.joining(","));
        return new Send.Receipt(offsetId, answer.queueId(), answer.queueOffset(), answer.recallHandle());
    }

    @Override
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
