package io.pharos.protocol.broker;

import io.pharos.protocol.internal.mapping.Field;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The members of a consumer group: the response to GET_CONSUMER_CONNECTION_LIST (203). Immutable. Source: Apache
 * RocketMQ's {@code ConsumerConnection}; {@code findings} is an addition that Apache RocketMQ's readers skip.
 *
 * @param connections of the members
 * @param subscriptions of the group by topic; where members differ, the newest
 * @param consumeType see {@link Membership}; from the member that reported last
 * @param messageModel see {@link Membership}
 * @param consumeFromWhere see {@link Membership}
 * @param findings descriptions of problems in the group; omitted from the body if empty
 */
public record ConsumerConnections(
        @Field("connectionSet") List<ClientConnection> connections,
        @Field("subscriptionTable") SortedMap<String, Subscription> subscriptions,
        @Nullable String consumeType,
        @Nullable String messageModel,
        @Nullable String consumeFromWhere,
        @Field(omitEmpty = true, after = "messageModel") List<String> findings) {

    public ConsumerConnections {
        connections = List.copyOf(connections);
        subscriptions = Collections.unmodifiableSortedMap(new TreeMap<>(subscriptions));
        findings = List.copyOf(findings);
    }

    public byte[] encode() {
        return ApacheJson.MAPPER.encode(this);
    }

    public static ConsumerConnections decode(ByteBuffer body) {
        return ApacheJson.MAPPER.decode("consumer connections", body, ConsumerConnections.class);
    }
}
