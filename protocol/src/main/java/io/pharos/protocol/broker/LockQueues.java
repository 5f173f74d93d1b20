package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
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

    private static LockQueues decode(Command command, boolean unlock) {
        String what = (unlock ? UNLOCK : LOCK).name();
        return Json.read(what, command.body(), json -> {
            String[] names = new String[2];
            boolean[] only = new boolean[1];
            SortedSet<MessageQueue> queues = new TreeSet<>();
            Json.object(what, json, (name, value) -> {
                switch (name) {
                    case "consumerGroup" -> names[0] = BoundedText.name(what, name, value);
                    case "clientId" -> names[1] = BoundedText.name(what, name, value);
                    case "onlyThisBroker" -> only[0] = Json.flag(value);
                    case "mqSet" -> readQueues(what, value, queues);
                    default -> value.skipChildren();
                }
            });
            if (names[0] == null || names[0].isBlank() || names[1] == null || names[1].isBlank()) {
                throw Json.refused(what, "it must have consumerGroup and clientId");
            }
            return new LockQueues(unlock, names[0], names[1], queues, only[0]);
        });
    }

    @Override
    public RequestSpec<LockQueues> spec() {
        return unlock ? UNLOCK : LOCK;
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(Json.write(json -> {
            json.writeStartObject();
            json.writeStringField("clientId", clientId);
            json.writeStringField("consumerGroup", group);
            writeQueues(json, "mqSet", queues);
            json.writeBooleanField("onlyThisBroker", onlyThisBroker);
            json.writeEndObject();
        }));
    }

    private static void writeQueues(JsonGenerator json, String name, SortedSet<MessageQueue> queues)
            throws IOException {
        json.writeArrayFieldStart(name);
        for (MessageQueue queue : queues) {
            queue.write(json);
        }
        json.writeEndArray();
    }

    private static void readQueues(String what, JsonParser json, SortedSet<MessageQueue> into) throws IOException {
        Json.list(what, json, element -> {
            into.add(MessageQueue.read(element));
            if (into.size() > MAX_QUEUES) {
                throw Json.refused(what, "it names more than " + MAX_QUEUES + " queues; send several requests");
            }
        });
    }

    /**
     * Body of the response to 41. Source: Apache RocketMQ's {@code LockBatchResponseBody}.
     *
     * @param locked the queues that the member now holds
     */
    public record Answer(SortedSet<MessageQueue> locked) {
        private static final String WHAT = "locked queues";

        public Answer {
            locked = Collections.unmodifiableSortedSet(new TreeSet<>(locked));
        }

        public byte[] encode() {
            return Json.write(json -> {
                json.writeStartObject();
                writeQueues(json, "lockOKMQSet", locked);
                json.writeEndObject();
            });
        }

        public static Answer decode(ByteBuffer body) {
            return Json.read(WHAT, body, json -> {
                SortedSet<MessageQueue> queues = new TreeSet<>();
                Json.object(WHAT, json, (name, value) -> {
                    if (name.equals("lockOKMQSet")) {
                        readQueues(WHAT, value, queues);
                    } else {
                        value.skipChildren();
                    }
                });
                return new Answer(queues);
            });
        }
    }
}
