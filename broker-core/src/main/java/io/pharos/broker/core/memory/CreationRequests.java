package io.pharos.broker.core.memory;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Who has lately asked for each missing topic or group. Many are created later, in batches on another thread. Thread-safe. */
public final class CreationRequests {
    private static final int MAX_NAMES = 10_000;
    /** Creates what no request has named, such as dead letter topics. */
    public static final String BROKER = "the broker";

    private final Map<Key, String> creators = new LinkedHashMap<>();

    private record Key(String table, String name) {}

    /** The owner of what a request creates: its user, or else its host. */
    public static String ownerOf(@Nullable String user, String host) {
        return (user == null ? "host " + host : "user " + user).intern();
    }

    /** {@code table} is the name of a {@link MemoryAccount}. */
    public synchronized void note(String table, String name, String creator) {
        Key key = new Key(table, name);
        creators.remove(key);
        creators.put(key, creator);
        if (creators.size() > MAX_NAMES) {
            creators.remove(creators.keySet().iterator().next());
        }
    }

    public synchronized String creatorOf(String table, String name) {
        return creators.getOrDefault(new Key(table, name), BROKER);
    }
}
