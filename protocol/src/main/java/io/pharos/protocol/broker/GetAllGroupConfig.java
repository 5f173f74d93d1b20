package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * GET_ALL_SUBSCRIPTIONGROUP_CONFIG (201): the settings of all subscription groups, for slaves and administrators.
 *
 * <p>Responses: 0 with {@link Answer} and a {@link GroupTable} as the body. Source: Apache RocketMQ's
 * {@code GetAllSubscriptionGroupRequestHeader}.
 *
 * @param page the page of groups to return
 */
public record GetAllGroupConfig(TablePage page) implements Request {
    public static final RequestSpec<GetAllGroupConfig> SPEC =
            new RequestSpec<>(201, "GET_ALL_SUBSCRIPTIONGROUP_CONFIG", GetAllGroupConfig::decode);

    private static GetAllGroupConfig decode(Command command) {
        FieldReader fields = new FieldReader("GET_ALL_SUBSCRIPTIONGROUP_CONFIG", command.ext());
        return new GetAllGroupConfig(TablePage.read(fields, "groupSeq", "maxGroupNum"));
    }

    @Override
    public RequestSpec<GetAllGroupConfig> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return page.toExt("groupSeq", "maxGroupNum");
    }

    /**
     * Header of the response. Source: Apache RocketMQ's {@code GetAllSubscriptionGroupResponseHeader}.
     *
     * @param total number of groups of the broker
     */
    public record Answer(int total) {

        /** Encodes the header fields. */
        public ExtFields toExt() {
            return ExtFields.of("totalGroupNum", Integer.toString(total));
        }
    }
}
