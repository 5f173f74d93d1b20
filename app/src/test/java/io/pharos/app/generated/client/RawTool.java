package io.pharos.app.generated.client;

import io.pharos.app.generated.model.Message;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.protocol.broker.CleanUp;
import io.pharos.protocol.broker.CloneGroupOffset;
import io.pharos.protocol.broker.GetMinOffset;
import io.pharos.protocol.broker.GetProducerConnectionList;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.frame.ResponseCode;
import java.util.ArrayList;
import java.util.List;

/** The requests of a tool that belongs to no consumer group. */
public record RawTool(Wire wire) {
    /** The messages of a queue from an offset on, at any replica. */
    public List<Message> read(String address, QueueRef queue, long from) {
        return read(address, queue, from, Subscription.TAG, "*");
    }

    /** Those that the broker selects with a filter. */
    public List<Message> read(String address, QueueRef queue, long from, String filterType, String filter) {
        List<Message> messages = new ArrayList<>();
        for (long offset = from; ; ) {
            PullMessage request = new PullMessage(
                    false,
                    "TOOLS_CONSUMER",
                    queue.topic(),
                    queue.id(),
                    offset,
                    32,
                    PullMessage.SUBSCRIPTION,
                    0,
                    0,
                    filter,
                    0,
                    filterType,
                    null);
            Command response = wire.callAt(
                    address,
                    request,
                    ResponseCode.PULL_NOT_FOUND,
                    ResponseCode.PULL_RETRY_IMMEDIATELY,
                    ResponseCode.PULL_OFFSET_MOVED);
            PullMessage.Answer answer = PullMessage.Answer.from(response.ext());
            if (response.code() == ResponseCode.SUCCESS) {
                Messages.deliveries(queue.broker(), response, record -> "")
                        .forEach(found -> messages.add(found.message()));
            }
            if (answer.nextOffset() <= offset || answer.nextOffset() >= answer.maxOffset()) {
                return messages;
            }
            offset = answer.nextOffset();
        }
    }

    /** Whether a producer that could answer transaction checks is connected. */
    public boolean hasProducer(String broker) {
        return wire.call(broker, new GetProducerConnectionList(RawProducer.GROUP), ResponseCode.SYSTEM_ERROR)
                        .code()
                == ResponseCode.SUCCESS;
    }

    /** The offset of a queue's oldest message. */
    public long firstOffset(QueueRef queue) {
        return GetMinOffset.Answer.from(wire.call(queue.broker(), new GetMinOffset(queue.topic(), queue.id()))
                        .ext())
                .offset();
    }

    /** Deletes a group and its offsets as {@code mqadmin} 4.9 does, which has another name for that option. */
    public void deleteGroupAsRelease49(String broker, String group) {
        wire.call(broker, new Request() {
            @Override
            public RequestSpec<?> spec() {
                return io.pharos.protocol.broker.DeleteGroup.SPEC;
            }

            @Override
            public ExtFields toExt() {
                return ExtFields.builder()
                        .put("groupName", group)
                        .put("removeOffset", true)
                        .build();
            }
        });
    }

    /** {@code mqadmin deleteExpiredCommitLog}. */
    public void deleteExpiredSegments(String broker) {
        wire.call(broker, new CleanUp(CleanUp.What.EXPIRED_LOG));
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
