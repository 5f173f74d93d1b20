package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * GET_BROKER_CONSUME_STATS (317): the consumer progress of all groups.
 *
 * <p>Responses: 0 with {@link BrokerConsumeStats} in the body. Source: Apache RocketMQ's
 * {@code GetConsumeStatsInBrokerHeader}.
 *
 * @param isOrder whether to include only ordered topics
 */
public record GetBrokerConsumeStats(boolean isOrder) implements Request {
    public static final RequestSpec<GetBrokerConsumeStats> SPEC =
            new RequestSpec<>(317, "GET_BROKER_CONSUME_STATS", GetBrokerConsumeStats::decode);

    private static GetBrokerConsumeStats decode(Command command) {
        FieldReader fields = new FieldReader("GET_BROKER_CONSUME_STATS", command.ext());
        return new GetBrokerConsumeStats(fields.flag("isOrder"));
    }

    @Override
    public RequestSpec<GetBrokerConsumeStats> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.of("isOrder", Boolean.toString(isOrder));
    }
}
