package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * INVOKE_BROKER_TO_GET_CONSUMER_STATUS (223): an administrator collects the offsets of a group's members in a topic.
 * The broker sends {@link GetConsumerStatus} to the members.
 *
 * <p>Responses: 0 with {@link Answer} as the body; 1 if no member is online. Source: Apache RocketMQ's
 * {@code GetConsumerStatusRequestHeader}.
 *
 * @param topic not blank
 * @param group not blank
 * @param clientId the member to query; null or empty for all
 */
public record CollectConsumerStatus(
        String topic,
        String group,
        @Field("clientAddr") @Nullable String clientId) implements HeaderRequest {
    public static final RequestSpec<CollectConsumerStatus> SPEC =
            HeaderMapper.spec(223, "INVOKE_BROKER_TO_GET_CONSUMER_STATUS", CollectConsumerStatus.class);

    /** A broker fills the first table, and a client the second. */
    private record Body(
            SortedMap<String, SortedMap<MessageQueue, Long>> consumerTable,
            SortedMap<MessageQueue, Long> messageQueueTable) {}

    /**
     * Body of the response. Immutable. Source: Apache RocketMQ's {@code GetConsumerStatusBody}.
     *
     * @param offsets by client id and queue
     */
    public record Answer(SortedMap<String, SortedMap<MessageQueue, Long>> offsets) {
        private static final String WHAT = "consumer status";

        public Answer {
            offsets = Collections.unmodifiableSortedMap(new TreeMap<>(offsets));
        }

        public byte[] encode() {
            return ApacheJson.MAPPER.encode(new Body(offsets, new TreeMap<>()));
        }

        public static Answer decode(ByteBuffer body) {
            return new Answer(ApacheJson.decodeWithQueueKeys(WHAT, body, Body.class).consumerTable);
        }

        /**
         * Decodes one client's response to {@link GetConsumerStatus}.
         *
         * @throws io.pharos.protocol.frame.RequestFailed if the body is malformed
         */
        public static SortedMap<MessageQueue, Long> decodeClient(ByteBuffer body) {
            return ApacheJson.decodeWithQueueKeys(WHAT, body, Body.class).messageQueueTable;
        }
    }
}
