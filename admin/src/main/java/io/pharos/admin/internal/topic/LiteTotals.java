package io.pharos.admin.internal.topic;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lite.ListLiteTopics;
import java.util.List;
import java.util.Optional;

/** Reads the lag of the groups of a parent on one broker. */
public final class LiteTotals {
    private LiteTotals() {}

    /** Empty if a topic has no lite topics on a broker. A former parent keeps those that it had. */
    public static Optional<ListLiteTopics.Listing> read(BrokerClient broker, String topic) {
        return Optional.of(broker.call(
                        new ListLiteTopics(topic, "", 0),
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                        ResponseCode.TOPIC_NOT_EXIST,
                        ResponseCode.INVALID_PARAMETER))
                .filter(response -> response.code() == ResponseCode.SUCCESS)
                .map(response -> AdminClient.decode(broker.name(), response.body(), ListLiteTopics.Listing::decode));
    }

    /** The groups that are no longer bound to a parent, and have unconsumed messages there. */
    public static List<ListLiteTopics.Group> leftGroups(BrokerClient broker, String topic) {
        return read(broker, topic).map(ListLiteTopics.Listing::left).orElse(List.of());
    }

    /** What to do about one of the {@link #leftGroups}. */
    public static String remedyForLeft(String group, String topic) {
        return "set " + LiteGroup.BIND_TOPIC + "=" + topic + " again, or run 'pharos group forget " + group + " -t "
                + topic + "'";
    }
}
