package io.pharos.broker.admin.quota;

import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.request.Resource;
import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.EncodedComponent;
import io.pharos.broker.core.statelog.SnapshotFormat;
import io.pharos.broker.core.statelog.StateWriter;
import io.pharos.broker.core.statelog.UnknownStateException;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Which user created a topic or group, as replicated state. Only users with a limit are recorded. Thread-safe. */
final class Creators implements EncodedComponent {
    private static final int BYTES_PER_ENTRY = 768;

    private final StateWriter log;
    private final MemoryAccount memory;
    private final Map<Resource, String> creators = new ConcurrentHashMap<>();
    private final Map<String, Set<Resource>> byUser = new ConcurrentHashMap<>();

    Creators(StateWriter log, MemoryBudget budget) {
        this.log = log;
        memory = budget.open("creators", MemoryBudget.Kind.STORED, BYTES_PER_ENTRY)
                .countBy(creators::size);
    }

    @Nullable
    String of(Resource resource) {
        return creators.get(resource);
    }

    Set<Resource> createdBy(String user) {
        return byUser.getOrDefault(user, Set.of());
    }

    /** Records the creator of resources. An empty user name removes their entries. */
    CompletableFuture<?> record(Collection<Resource> resources, String user) {
        memory.require(user.isEmpty() ? 0 : resources.size(), ResponseCode.SYSTEM_ERROR, "creator not recorded");
        Map<Resource, String> change = new HashMap<>();
        resources.forEach(resource -> change.put(resource, user));
        return log.commit(this, encode(change));
    }

    @Override
    public WayBack wayBack() {
        return WayBack.ends("Quotas", "None applies.");
    }

    @Override
    public String name() {
        return "creators";
    }

    @Override
    public int featureLevel() {
        return QuotaTable.FEATURE_LEVEL;
    }

    /** Records and snapshots are JSON objects such as {@code {"TOPIC:Orders":"shop"}}. */
    private static byte[] encode(Map<Resource, String> entries) {
        return Json.write(json -> {
            json.writeStartObject();
            for (Map.Entry<Resource, String> entry : entries.entrySet()) {
                json.writeStringField(
                        entry.getKey().kind().name() + ":" + entry.getKey().name(), entry.getValue());
            }
            json.writeEndObject();
        });
    }

    @Override
    public void apply(ByteBuffer change, long offset) {
        Map<String, String> entries = Json.read(name(), change, json -> {
            Map<String, String> fields = new HashMap<>();
            Json.object(name(), json, (key, user) -> fields.put(key, Objects.requireNonNullElse(Json.text(user), "")));
            return fields;
        });
        entries.forEach((key, user) -> put(resourceOf(key), user));
    }

    private static Resource resourceOf(String key) {
        int colon = key.indexOf(':');
        String kind = key.substring(0, colon);
        for (Resource.Kind known : Resource.Kind.values()) {
            if (known.name().equals(kind)) {
                return new Resource(known, key.substring(colon + 1));
            }
        }
        throw UnknownStateException.ofKind("creator", Quoted.bounded(kind));
    }

    private boolean put(Resource resource, String user) {
        String before = user.isEmpty() ? creators.remove(resource) : creators.put(resource, user);
        if (before != null) {
            byUser.computeIfPresent(before, (name, own) -> own.remove(resource) && own.isEmpty() ? null : own);
        }
        if (!user.isEmpty()) {
            byUser.computeIfAbsent(user, name -> ConcurrentHashMap.newKeySet()).add(resource);
        }
        return before != null;
    }

    @Override
    public boolean topicDeleted(String topic, long offset) {
        return put(Resource.topic(topic), "");
    }

    @Override
    public SnapshotFormat format() {
        return SnapshotFormat.unversioned(name());
    }

    @Override
    public void load(@Nullable Decoder in) {
        creators.clear();
        byUser.clear();
        if (in != null) {
            apply(in.rest(), 0);
        }
    }

    @Override
    public Snapshot snapshot() {
        Map<Resource, String> captured = Map.copyOf(creators);
        return () -> encode(captured);
    }
}
