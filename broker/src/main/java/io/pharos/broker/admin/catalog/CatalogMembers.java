package io.pharos.broker.admin.catalog;

import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The catalog's id, and the broker groups that are known to follow it. What the exchange has shown is stored with the next
 * change, so an idle broker writes nothing. Thread-safe.
 */
final class CatalogMembers {
    private static final Key KEY = new Key(CatalogKind.CLUSTER, "");
    private static final String ID = "id:";
    private static final String FOLLOWER = "follower:";
    private static final int MAX_GROUPS = 1_000;

    private final Catalog catalog;
    private final Map<String, Boolean> seen = new ConcurrentHashMap<>();

    CatalogMembers(Catalog catalog) {
        this.catalog = catalog;
    }

    static List<String> idsOf(Catalog catalog) {
        return names(catalog.get(KEY), ID);
    }

    /** Whether a group has followed the catalog, so that it may have changes even if it now refuses the exchange. */
    static boolean isStoredFollower(Catalog catalog, String group) {
        return names(catalog.get(KEY), FOLLOWER).contains(group);
    }

    /** Whether a group was known to follow the catalog when a change was made. */
    static boolean hasFollowedAt(Catalog catalog, String group, long stamp) {
        long since = catalog.get(KEY).stampOf(FOLLOWER + group);
        return since > 0 && since <= stamp;
    }

    private static List<String> names(Entry entry, String prefix) {
        return entry.fields().entrySet().stream()
                .filter(field ->
                        field.getKey().startsWith(prefix) && field.getValue().value() != null)
                .map(field -> field.getKey().substring(prefix.length()))
                .toList();
    }

    void seen(String group, boolean follows) {
        if (seen.size() < MAX_GROUPS || seen.containsKey(group)) {
            seen.put(group, follows);
        }
    }

    List<String> followers() {
        return Stream.concat(names(catalog.get(KEY), FOLLOWER).stream(), seen.keySet().stream())
                .filter(group -> seen.getOrDefault(group, true))
                .distinct()
                .sorted()
                .toList();
    }

    /** What the catalog lacks when a change arrives. */
    Entry updateFor(ChangeTag tag) {
        Map<String, Entry.Version> fields = new TreeMap<>();
        List<String> ids = idsOf(catalog);
        if (!ids.contains(tag.catalog()) && ids.size() < MAX_GROUPS) {
            fields.put(ID + tag.catalog(), new Entry.Version(tag.stamp(), ""));
        }
        List<String> stored = names(catalog.get(KEY), FOLLOWER);
        seen.forEach((group, follows) -> {
            if (follows != stored.contains(group)) {
                fields.put(FOLLOWER + group, new Entry.Version(tag.stamp(), follows ? "" : null));
            }
        });
        return Entry.empty(KEY).with(fields);
    }
}
