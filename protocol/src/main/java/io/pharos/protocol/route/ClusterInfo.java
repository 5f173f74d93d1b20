package io.pharos.protocol.route;

import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The response to GET_BROKER_CLUSTER_INFO (106). Deeply immutable.
 *
 * @param brokers group by broker name
 * @param clusters broker names by cluster
 */
public record ClusterInfo(
        @Field("brokerAddrTable") SortedMap<String, BrokerData> brokers,
        @Field("clusterAddrTable") SortedMap<String, SortedSet<String>> clusters) {

    public ClusterInfo {
        brokers = Collections.unmodifiableSortedMap(new TreeMap<>((Map<String, BrokerData>) brokers));
        SortedMap<String, SortedSet<String>> copy = new TreeMap<>();
        clusters.forEach((name, names) -> copy.put(name, Collections.unmodifiableSortedSet(new TreeSet<>(names))));
        clusters = Collections.unmodifiableSortedMap(copy);
    }

    /** Reads both dialects, and writes this one. */
    private static JsonMapper mapper(JsonDialect dialect) {
        return JsonMapper.LENIENT.with(
                BrokerData.class, BrokerDataCodec::read, (data, json) -> BrokerDataCodec.write(json, data, dialect));
    }

    public byte[] encode(JsonDialect dialect) {
        return mapper(dialect).encode(this);
    }

    /** Reads a body of either dialect. */
    public static ClusterInfo decode(ByteBuffer body) {
        return mapper(JsonDialect.UNQUOTED_KEYS).decode("cluster info", body, ClusterInfo.class);
    }
}
