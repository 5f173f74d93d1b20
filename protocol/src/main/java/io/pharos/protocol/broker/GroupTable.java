package io.pharos.protocol.broker;

import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.route.DataVersion;
import java.nio.ByteBuffer;
import java.util.Map;

/**
 * All groups of a broker: the file {@code subscriptionGroup.json} and the response to GET_ALL_SUBSCRIPTIONGROUP_CONFIG.
 *
 * @param dataVersion grows with each change
 * @param groups by name
 * @param forbidden by group and topic, the revoked permission bits
 */
public record GroupTable(
        DataVersion dataVersion,
        @Field("subscriptionGroupTable") Map<String, GroupConfig> groups,
        @Field("forbiddenTable") Map<String, Map<String, Integer>> forbidden) {

    public byte[] encode() {
        return ApacheJson.MAPPER.encode(this);
    }

    /**
     * Decodes the JSON document.
     *
     * @throws io.pharos.protocol.frame.RequestFailed if it is invalid
     */
    public static GroupTable decode(ByteBuffer document) {
        return ApacheJson.MAPPER.decode("table of subscription groups", document, GroupTable.class);
    }
}
