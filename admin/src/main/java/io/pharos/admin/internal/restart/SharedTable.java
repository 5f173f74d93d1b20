package io.pharos.admin.internal.restart;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.namesrv.DeleteKvConfig;
import io.pharos.protocol.namesrv.GetKvListByNamespace;
import io.pharos.protocol.namesrv.PutKvConfig;
import io.pharos.protocol.route.KvTable;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A namespace of the name servers' key-value store, written to and read from a majority. A reader therefore sees every
 * completed write.
 */
final class SharedTable {
    private final AdminClient client;
    private final List<String> nameServers;
    private final String namespace;

    SharedTable(AdminClient client, List<String> nameServers, String namespace) {
        this.client = client;
        this.nameServers = nameServers;
        this.namespace = namespace;
    }

    void put(String key, String value) {
        requireMajority(
                client.gather(nameServers, address -> client.call(address, new PutKvConfig(namespace, key, value))));
    }

    /** The table of each name server that responds. */
    Collection<Map<String, String>> read() {
        Partial<Map<String, Map<String, String>>> tables = client.gather(nameServers, this::tableOf);
        requireMajority(tables);
        return tables.value().values();
    }

    /** A name server that does not respond keeps the entry. */
    void delete(String key) {
        var unused = client.gather(nameServers, address -> client.call(address, new DeleteKvConfig(namespace, key)));
    }

    private Map<String, String> tableOf(String address) {
        return client.find(address, new GetKvListByNamespace(namespace), ResponseCode.QUERY_NOT_FOUND, KvTable::decode)
                .map(KvTable::table)
                .orElseGet(TreeMap::new);
    }

    private void requireMajority(Partial<? extends Map<String, ?>> results) {
        if (results.value().size() <= nameServers.size() / 2) {
            throw new AdminException(
                    AdminException.Kind.UNREACHABLE,
                    "this needs a majority of the name servers: "
                            + results.failures().stream().map(Outcome::detail).collect(Collectors.joining("; ")));
        }
    }
}
