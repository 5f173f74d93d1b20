package io.pharos.admin.internal.cluster;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.namesrv.DeleteKvConfig;
import io.pharos.protocol.namesrv.GetKvListByNamespace;
import io.pharos.protocol.namesrv.PutKvConfig;
import io.pharos.protocol.route.KvTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The name servers' key-value store. It is not replicated, so every operation goes to all of them. */
public final class KvAdmin {
    private final AdminClient client;

    public KvAdmin(AdminClient client) {
        this.client = client;
    }

    /** A value on one name server; null if only other name servers have the key. */
    public record Entry(
            String key, String nameServer, @Nullable String value) {}

    public Partial<List<Entry>> list(String namespace) {
        checkNotBlank(namespace);
        return client.gather(client.nameServers(), address -> table(address, namespace))
                .map(tables -> {
                    List<Entry> entries = new ArrayList<>();
                    tables.values().stream()
                            .flatMap(table -> table.keySet().stream())
                            .distinct()
                            .sorted()
                            .forEach(key -> tables.forEach(
                                    (address, table) -> entries.add(new Entry(key, address, table.get(key)))));
                    return entries;
                });
    }

    /** The key's value on each name server. Throws if none has it. */
    public Partial<List<Entry>> get(String namespace, String key) {
        Partial<List<Entry>> all = list(namespace);
        Partial<List<Entry>> found = all.map(entries ->
                entries.stream().filter(entry -> entry.key().equals(key)).toList());
        if (found.value().isEmpty()) {
            found.requireComplete();
            throw AdminException.notFound(
                    "key", key, all.value().stream().map(Entry::key).toList(), "see 'pharos kv list'");
        }
        return found;
    }

    public List<Outcome> put(String namespace, String key, String value) {
        checkNotBlank(namespace, key);
        return sendToAll(
                new PutKvConfig(namespace, key, value),
                "stored",
                address -> value.equals(table(address, namespace).get(key)));
    }

    public List<Outcome> delete(String namespace, String key) {
        checkNotBlank(namespace, key);
        return sendToAll(
                new DeleteKvConfig(namespace, key),
                "deleted",
                address -> !table(address, namespace).containsKey(key));
    }

    /** Returns the deletion of a key. Throws as {@link #get} does, unless an earlier deletion is unfinished. */
    public Supplier<List<Outcome>> planDeletion(String namespace, String key) {
        checkNotBlank(namespace, key);
        Map<String, Map<String, String>> tables = client.gather(
                        client.nameServers(), address -> table(address, namespace))
                .value();
        ResumableChange deletion = ResumableChange.ofNameServers(client, tables.keySet(), "kv", namespace, key);
        if (tables.values().stream().noneMatch(table -> table.containsKey(key)) && !deletion.isUnfinished()) {
            get(namespace, key);
        }
        return () -> deletion.run(() -> delete(namespace, key));
    }

    public Map<String, String> table(String address, String namespace) {
        return client.find(address, new GetKvListByNamespace(namespace), ResponseCode.QUERY_NOT_FOUND, KvTable::decode)
                .map(KvTable::table)
                .orElseGet(TreeMap::new);
    }

    private List<Outcome> sendToAll(Request request, String done, Predicate<String> effect) {
        return ChangeExecutor.run(ChangePlan.onNameServers(
                client,
                address -> Step.of(() -> {
                            client.call(address, request);
                            return done;
                        })
                        .verifiedBy(() -> effect.test(address))));
    }

    private static void checkNotBlank(String... names) {
        if (Stream.of(names).anyMatch(String::isBlank)) {
            throw AdminException.invalid("the namespace and the key must not be empty");
        }
    }
}
