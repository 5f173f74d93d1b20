package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.JsonMapper;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * LOCK_BATCH_MQ (41) and UNLOCK_BATCH_MQ (42): an orderly consumer acquires, renews or releases queue locks.
 *
 * <p>Responses: 0; to 41 with {@link Answer}. Source: Apache RocketMQ's {@code LockBatchRequestBody},
 * {@code UnlockBatchRequestBody} and {@code LockBatchMqRequestHeader}.
 *
 * @param unlock whether to release the locks
 * @param group of the consumers
 * @param clientId of the member
 * @param queues at most 20,000
 * @param onlyThisBroker tells an Apache RocketMQ broker not to contact its other replicas
 */
public record LockQueues(
        boolean unlock, String group, String clientId, SortedSet<MessageQueue> queues, boolean onlyThisBroker)
        implements Request {
    /** Acquires or renews locks. */
    public static final RequestSpec<LockQueues> LOCK =
            new RequestSpec<>(41, "LOCK_BATCH_MQ", command -> decode(command, false));

    /** Releases locks. */
    public static final RequestSpec<LockQueues> UNLOCK =
            new RequestSpec<>(42, "UNLOCK_BATCH_MQ", command -> decode(command, true));

    private static final int MAX_QUEUES = 20_000;

    public LockQueues {
        queues = Collections.unmodifiableSortedSet(new TreeSet<>(queues));
    }

    private record Body(
            @Field(maxLength = BoundedText.MAX_NAME_CHARS) String consumerGroup,
            @Field(maxLength = BoundedText.MAX_NAME_CHARS) String clientId,
            SortedSet<MessageQueue> mqSet,
            boolean onlyThisBroker) {}

    private static LockQueues decode(Command command, boolean unlock) {
        String what = (unlock ? UNLOCK : LOCK).name();
        JsonMapper mapper = ApacheJson.MAPPER.reading("mqSet", json -> readQueues(what, json));
        Body read = mapper.decode(what, command.body(), Body.class);
        if (read.consumerGroup.isBlank() || read.clientId.isBlank()) {
            throw Json.refused(what, "it must have consumerGroup and clientId");
        }
        return new LockQueues(unlock, read.consumerGroup, read.clientId, read.mqSet, read.onlyThisBroker);
    }

    @Override
    public RequestSpec<LockQueues> spec() {
        return unlock ? UNLOCK : LOCK;
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(ApacheJson.MAPPER.encode(new Body(group, clientId, queues, onlyThisBroker)));
    }

    private static SortedSet<MessageQueue> readQueues(String what, JsonParser json) throws IOException {
        SortedSet<MessageQueue> queues = new TreeSet<>();
        Json.list(what, json, element -> {
            queues.add(MessageQueue.read(element));
            if (queues.size() > MAX_QUEUES) {
                throw Json.refused(what, "it names more than " + MAX_QUEUES + " queues; send several requests");
            }
        });
        return queues;
    }

    /**
     * Body of the response to 41. Source: Apache RocketMQ's {@code LockBatchResponseBody}.
     *
     * @param locked the queues that the member now holds
     */
    public record Answer(@Field("lockOKMQSet") SortedSet<MessageQueue> locked) {

        public Answer {
            locked = Collections.unmodifiableSortedSet(new TreeSet<>(locked));
        }

        public byte[] encode() {
            return ApacheJson.MAPPER.encode(this);
        }

        public static Answer decode(ByteBuffer body) {
            return ApacheJson.MAPPER.decode("locked queues", body, Answer.class);
        }
    }
}
