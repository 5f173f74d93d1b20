package io.pharos.admin.internal.cluster;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import io.pharos.protocol.namesrv.DeleteKvConfig;
import io.pharos.protocol.namesrv.PutKvConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The name servers' notes for one broker group; see {@link NoteKeys}. Each method throws if a name server has stopped responding. */
public record GroupNotes(Roster members, String broker) {

    /** The notes of all name servers together. */
    public Map<String, String> read(String namespace) {
        Map<String, String> all = new HashMap<>();
        members.client()
                .map(members.views().keySet(), address -> new KvAdmin(members.client()).table(address, namespace))
                .values()
                .forEach(all::putAll);
        return all;
    }

    /** Forgets the removals of an absence that has ended. */
    public void clearRemovals() {
        clear(key -> NoteKeys.isRemoval(key) || key.equals(NoteKeys.INCOMPLETE));
    }

    public void clearDrained() {
        clear(NoteKeys.DRAINED::equals);
    }

    /** For a group that has got the users of the others by another way than the catalog. */
    public void clearChangedUsers() {
        clear(NoteKeys.changed(broker), GroupNotes::isUser);
    }

    public boolean hasChangedUsers() {
        return read(NoteKeys.changed(broker)).keySet().stream().anyMatch(GroupNotes::isUser);
    }

    private static boolean isUser(String key) {
        return key.startsWith(CatalogKind.USER + ":");
    }

    /** Returns whether the group has lacked a change that the catalog does not bring it. */
    public boolean clearUnreached() {
        boolean isNoted = members.isKept() && read(NoteKeys.UNREACHED).containsKey(broker);
        if (isNoted) {
            clear(NoteKeys.UNREACHED, broker::equals);
        }
        return isNoted;
    }

    /** Notes whether the group is admitted with its data. An earlier such decision stays. */
    public void noteAdmission(boolean keepsData) {
        if (keepsData || !read(NoteKeys.KEPT).containsKey(broker)) {
            put(NoteKeys.KEPT, broker, keepsData ? ClusterCatalog.nextMillis(members) : 0, Integer.MAX_VALUE);
        }
    }

    private void clear(Predicate<String> keys) {
        clear(NoteKeys.earlier(broker), keys);
    }

    private void clear(String namespace, Predicate<String> keys) {
        change(
                namespace,
                (address, table) -> table.keySet().stream()
                        .filter(keys)
                        .forEach(key -> members.client().call(address, new DeleteKvConfig(namespace, key))));
    }

    /** Adds or replaces a note, or throws if the namespace is full. */
    void put(String namespace, String key, long millis, int maxNotes) {
        String value = Long.toString(millis);
        change(namespace, (address, table) -> {
            if (table.size() >= maxNotes && !table.containsKey(key)) {
                throw AdminException.rejected(address + " already has " + table.size() + " changes for that group");
            }
            if (!value.equals(table.get(key))) {
                members.client().call(address, new PutKvConfig(namespace, key, value));
            }
        });
    }

    /** Takes back the note of a change, unless a later command has replaced it. After a failure, the group only waits for the others. */
    void withdraw(String key, long millis, @Nullable String earlier) {
        String namespace = NoteKeys.changed(broker);
        Request undo = earlier == null ? new DeleteKvConfig(namespace, key) : new PutKvConfig(namespace, key, earlier);
        var unused = AdminClient.attempt(this, notes -> {
            change(namespace, (address, table) -> {
                if (Long.toString(millis).equals(table.get(key))) {
                    members.client().call(address, undo);
                }
            });
            return key;
        });
    }

    private void change(String namespace, BiConsumer<String, Map<String, String>> change) {
        AdminClient client = members.client();
        List<Outcome> failures = client.gather(members.views().keySet(), address -> {
                    change.accept(address, new KvAdmin(client).table(address, namespace));
                    return address;
                })
                .failures();
        if (!failures.isEmpty()) {
            throw failures.get(0).toException();
        }
    }
}
