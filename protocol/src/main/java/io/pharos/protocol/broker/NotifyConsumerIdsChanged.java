package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * NOTIFY_CONSUMER_IDS_CHANGED (40), one-way, from the broker: a member joined or left one of the client's groups, so
 * the client rebalances. Source: Apache RocketMQ's {@code NotifyConsumerIdsChangedRequestHeader}.
 *
 * @param consumerGroup not blank
 */
public record NotifyConsumerIdsChanged(String consumerGroup) implements Request {
    public static final RequestSpec<NotifyConsumerIdsChanged> SPEC =
            new RequestSpec<>(40, "NOTIFY_CONSUMER_IDS_CHANGED", NotifyConsumerIdsChanged::decode);

    private static NotifyConsumerIdsChanged decode(Command command) {
        FieldReader fields = new FieldReader("NOTIFY_CONSUMER_IDS_CHANGED", command.ext());
        return new NotifyConsumerIdsChanged(fields.text("consumerGroup"));
    }

    @Override
    public RequestSpec<NotifyConsumerIdsChanged> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.of("consumerGroup", consumerGroup);
    }
}
