package io.pharos.protocol.internal.view;

import io.pharos.protocol.broker.GetAllConsumerOffset;
import io.pharos.protocol.broker.GetAllGroupConfig;
import io.pharos.protocol.broker.GetAllRequestModes;
import io.pharos.protocol.broker.GetAllTopicConfig;
import io.pharos.protocol.broker.GetBrokerConfig;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.group.ListGroupLags;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.pop.GetPopConsumers;
import io.pharos.protocol.internal.storage.GetInventory;
import io.pharos.protocol.internal.storage.GetStorageStatus;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A query that a broker reduces to what concerns the signer, so it needs no right on the whole cluster. Other brokers ignore the field.
 *
 * @param topic the broker denies the query if the view would hide this topic, so that its absence means that it does not exist
 * @param group the same for a group
 */
public record OwnView(
        Request query,
        Purpose purpose,
        @Nullable String topic,
        @Nullable String group) implements Request {
    public static final String TOPIC_FIELD = "pharosOwnTopic";
    public static final String GROUP_FIELD = "pharosOwnGroup";

    /** In the response, the field names the user, provided that the broker enforces rights. */
    public static final String FIELD = "pharosOwnView";

    public OwnView(Request query, Purpose purpose) {
        this(query, purpose, null, null);
    }

    /** What the response is for. */
    public enum Purpose {
        /** Lists have the topics and groups on which the signer has Get. A change must not be planned from them. */
        DISPLAY,
        /**
         * Lists have all that the signer may read or change, and the groups that consume those topics. The broker's settings, statistics and storage are
         * reduced to what such a change depends on. A signer with the right to the whole response gets that.
         */
        CHANGE;

        /** Whether a broker reduces this query. */
        public boolean covers(Request request) {
            boolean isList = request instanceof GetAllTopicConfig
                    || request instanceof GetAllGroupConfig
                    || request instanceof GetAllConsumerOffset
                    || request instanceof GetAllRequestModes
                    || request instanceof GetPopConsumers
                    || request instanceof ListGroupLags
                    || request instanceof GetInventory
                    || (request instanceof GetSlots slots && slots.topic() == null);
            return isList
                    || (this == CHANGE
                            && (request instanceof GetBrokerConfig
                                    || request instanceof GetBrokerRuntimeInfo
                                    || request instanceof GetStorageStatus));
        }
    }

    /** Null unless the header asks for an own view of this request. */
    public static @Nullable Purpose purposeOf(Request request, ExtFields header) {
        String value = header.get(FIELD);
        if (value == null) {
            return null;
        }
        Purpose purpose = value.equals(Purpose.CHANGE.name()) ? Purpose.CHANGE : Purpose.DISPLAY;
        return purpose.covers(request) ? purpose : null;
    }

    @Override
    public RequestSpec<?> spec() {
        return query.spec();
    }

    @Override
    public ExtFields toExt() {
        ExtFields.Builder all = ExtFields.builder();
        query.toExt().forEach(all::put);
        if (topic != null) {
            all.put(TOPIC_FIELD, topic);
        }
        if (group != null) {
            all.put(GROUP_FIELD, group);
        }
        return all.put(FIELD, purpose.name()).build();
    }

    @Override
    public ByteBuffer body() {
        return query.body();
    }
}
