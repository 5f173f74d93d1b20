package io.pharos.app.generated.client;

import io.pharos.app.generated.model.Message;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.protocol.broker.CloneGroupOffset;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import java.util.ArrayList;
import java.util.List;

/** The requests of a tool that belongs to no consumer group. */
public record RawTool(Wire wire) {
    /** The messages of a queue from an offset on, at any replica. */
    public List<Message> read(String address, QueueRef queue, long from) {
        List<Message> messages = new ArrayList<>();
        while (true) {
            PullMessage request = new PullMessage(
                    false,
                    "TOOLS_CONSUMER",
                    queue.topic(),
                    queue.id(),
                    from + messages.size(),
                    32,
                    PullMessage.SUBSCRIPTION,
                    0,
                    0,
                    "*",
                    0,
                    Subscription.TAG,
                    null);
            Command response =
                    wire.callAt(address, request, ResponseCode.PULL_NOT_FOUND, ResponseCode.PULL_OFFSET_MOVED);
            if (response.code() != ResponseCode.SUCCESS) {
                return messages;
            }
            Messages.deliveries(queue.broker(), response, record -> "").forEach(found -> messages.add(found.message()));
        }
    }

    /** A group's offset; -1 if it has none. */
    public long offset(String group, QueueRef queue) {
        Command response = queryOffset(group, queue);
        return response.code() == ResponseCode.SUCCESS
                ? QueryConsumerOffset.Answer.from(response.ext()).offset()
                : -1;
    }

    Command queryOffset(String group, QueueRef queue) {
        return wire.call(
                queue.broker(),
                new QueryConsumerOffset(group, queue.topic(), queue.id(), false),
                ResponseCode.QUERY_NOT_FOUND);
    }

    /** Returns whether the broker has stored the offset. It says in a remark that it has ignored one. */
    public boolean commit(String group, QueueRef queue, long offset) {
        Command response = wire.call(
                queue.broker(),
                new UpdateConsumerOffset(group, queue.topic(), queue.id(), offset),
                ResponseCode.SYSTEM_ERROR,
                ResponseCode.INVALID_PARAMETER);
        return response.code() == ResponseCode.SUCCESS
                && (response.remark() == null || response.remark().isEmpty());
    }

    public void copyOffsets(String broker, String from, String to, String topic) {
        wire.call(broker, new CloneGroupOffset(from, to, topic, true));
    }
}
