package io.pharos.admin.internal.topic;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lite.ListLiteTopics;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.route.TopicConfig;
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

    /** As {@link #read}. Any topic may be a former parent, but the caller needs no right on an ordinary one. */
    public static Optional<ListLiteTopics.Listing> readIfParent(BrokerClient broker, TopicConfig topic) {
        try {
            return read(broker, topic.name());
        } catch (AdminException refused) {
            if (LiteTopics.isParent(topic) || !refused.isMissingRight()) {
                throw refused;
            }
            return Optional.empty();
        }
    }

    /** What to do about a group that is no longer bound to a parent, and has unconsumed messages there. */
    public static String remedyForLeft(String group, String topic) {
        return "set " + LiteGroup.BIND_TOPIC + "=" + topic + " again, or run 'pharos group forget " + group + " -t "
                + topic + "'";
    }
}
