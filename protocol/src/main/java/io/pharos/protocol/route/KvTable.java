package io.pharos.protocol.route;

import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The response to GET_KVLIST_BY_NAMESPACE (219), also the body of a registration response. Deeply immutable.
 *
 * @param table values by key
 */
public record KvTable(SortedMap<String, String> table) {

    public KvTable {
        table = Collections.unmodifiableSortedMap(new TreeMap<>((Map<String, String>) table));
    }

    public byte[] encode() {
        return JsonMapper.SORTED.encode(this);
    }

    public static KvTable decode(ByteBuffer body) {
        return JsonMapper.SORTED.decode("key-value table", body, KvTable.class);
    }
}
