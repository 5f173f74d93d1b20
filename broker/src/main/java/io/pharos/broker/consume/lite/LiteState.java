package io.pharos.broker.consume.lite;

import io.pharos.protocol.message.MessageRecord;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The confirmed lite topics, cursors, leases and subscriptions. Callers synchronize on this object, except where a method
 * says otherwise. Its holder may wait for the disk, so network threads must not take the lock.
 */
final class LiteState {
    private static final int RETAINED_PER_PARENT = 1_000;
    private static final int RETAINED_PER_GROUP = 600;
    private static final int RETAINED_PER_CLIENT = 600;
    private static final int RETAINED_PER_LEASE = 160;
    private static final int RETAINED_PER_MESSAGE = 48;
    static final int RETAINED_PER_SUBSCRIPTION = 270;

    private final Path directory;
    private final Map<String, Parent> parents = new ConcurrentHashMap<>();
    private Listener listener = new Listener() {};
    private volatile Totals totals = new Totals(0, 0, 0, 0, 0);

    /** Is notified of applied changes, under the lock. */
    interface Listener {
        /** A name may have something to deliver to a group, or to any group for null. */
        default void changed(String topic, @Nullable String group, int id) {}

        default void evicted(LiteChange.Client client, String name) {}
    }

    /** {@code nameBytes} is the heap of names and indexes, and {@code groupBytes} that of everything else. */
    record Totals(long names, long subscriptions, long unacknowledged, long nameBytes, long groupBytes) {}

    /** {@code directory} has the index files. */
    LiteState(Path directory) {
        this.directory = directory;
    }

    Path directory() {
        return directory;
    }

    void listen(Listener next) {
        listener = next;
    }

    /** Needs no lock. */
    Totals totals() {
        return totals;
    }

    /** The map needs no lock, but its values do. */
    Map<String, Parent> parents() {
        return parents;
    }

    /** A parent's state, which is empty and not kept if it has none. */
    Parent view(String topic) {
        Parent known = parents.get(topic);
        return known == null ? new Parent(topic) : known;
    }

    void append(String topic, String name, MessageRecord record) {
        Parent parent = parents.computeIfAbsent(topic, Parent::new);
        long before = parent.bytes();
        if (parent.index == null) {
            parent.index = new LiteIndex(new IndexFiles(directory, record.physicalOffset()), 0, 0);
        }
        NameTable names = parent.names;
        int id = names.find(name);
        boolean isNew = id == NameTable.NONE;
        if (isNew) {
            id = names.add(name.getBytes(StandardCharsets.UTF_8), Long.hashCode(record.physicalOffset()));
        }
        long offset = names.end(id);
        long entry = parent.index()
                .append(
                        isNew ? -1 : names.tail(id),
                        offset,
                        record.queueId(),
                        record.queueOffset(),
                        record.storeMillis());
        names.update(id, entry, offset + 1, record.storeMillis());
        Totals old = totals;
        totals = new Totals(
                old.names + (isNew ? 1 : 0),
                old.subscriptions,
                old.unacknowledged,
                old.nameBytes + parent.bytes() - before,
                old.groupBytes);
        listener.changed(topic, null, id);
    }

    /** Returns false if the change is rejected. */
    boolean apply(LiteChange change) {
        return switch (change) {
            case LiteChange.OfName ofName -> applyToName(ofName);
            case LiteChange.Subscribe subscribe -> subscribe(subscribe);
            case LiteChange.Expire expire -> expire(expire);
            case LiteChange.Unsubscribe(LiteChange.Client client, List<String> names, boolean reset) -> {
                names.forEach(name -> unsubscribe(view(client.topic()), client, name, reset));
                yield true;
            }
            case LiteChange.Forget(String group, String topic) -> {
                view(topic).groups.remove(group);
                yield true;
            }
        };
    }

    private boolean applyToName(LiteChange.OfName change) {
        LiteChange.Key key = change.key();
        Parent parent = view(key.topic());
        int id = parent.names.find(key.name());
        GroupCursors group = parent.view(key.group());
        if (id == NameTable.NONE || !change.applyTo(parent.names, id, group)) {
            return false;
        }
        parent.groups.putIfAbsent(key.group(), group);
        listener.changed(key.topic(), key.group(), id);
        return true;
    }

    private boolean subscribe(LiteChange.Subscribe change) {
        LiteChange.Client client = change.client();
        Parent parent = parents.computeIfAbsent(client.topic(), Parent::new);
        Subscribers subscribers = parent.open(client.group()).subscribers;
        Set<String> own = subscribers.namesOf(client.id());
        List<String> added =
                change.names().stream().filter(name -> !own.contains(name)).toList();
        if (own.size() + added.size() > change.quota()) {
            return false;
        }
        for (String name : added) {
            if (change.claim() == LiteChange.Claim.YIELD
                    && !subscribers.clientsOf(name).isEmpty()) {
                continue;
            }
            if (change.claim() != LiteChange.Claim.SHARE) {
                for (String other : List.copyOf(subscribers.clientsOf(name))) {
                    LiteChange.Client evicted = new LiteChange.Client(client.group(), client.topic(), other);
                    unsubscribe(parent, evicted, name, change.claim() == LiteChange.Claim.EVICT_AND_RESET);
                    listener.evicted(evicted, name);
                }
            }
            subscribers.add(client.id(), name);
            int id = parent.names.find(name);
            if (id != NameTable.NONE) {
                listener.changed(client.topic(), client.group(), id);
            }
        }
        return true;
    }

    private void unsubscribe(Parent parent, LiteChange.Client client, String name, boolean reset) {
        GroupCursors group = parent.view(client.group());
        int id = reset && group.subscribers.namesOf(client.id()).contains(name)
                ? parent.names.find(name)
                : NameTable.NONE;
        group.subscribers.remove(client.id(), name);
        if (id != NameTable.NONE) {
            group.set(id, 0, null);
            listener.changed(client.topic(), client.group(), id);
        }
    }

    private boolean expire(LiteChange.Expire change) {
        Parent parent = view(change.topic());
        int id = parent.names.find(change.name());
        if (id == NameTable.NONE || parent.names.end(id) != change.end()) {
            return false;
        }
        parent.names.remove(id);
        parent.groups.values().forEach(group -> group.forget(id));
        return true;
    }

    /** Returns whether the topic had any state. The next snapshot deletes its files. */
    boolean remove(String topic) {
        Parent parent = parents.remove(topic);
        if (parent == null) {
            return false;
        }
        if (parent.index != null) {
            parent.index().files().close();
        }
        recount();
        return true;
    }

    /** Brings the {@link #totals} up to date. */
    void recount() {
        long names = 0;
        long subscriptions = 0;
        long unacknowledged = 0;
        long nameBytes = 0;
        long groupBytes = 0;
        for (Parent parent : parents.values()) {
            names += parent.names.size();
            nameBytes += RETAINED_PER_PARENT + parent.bytes();
            for (GroupCursors group : parent.groups.values()) {
                subscriptions += group.subscribers.size();
                unacknowledged += group.leased();
                groupBytes += RETAINED_PER_GROUP
                        + group.cursorBytes()
                        + (long) group.leases().size() * RETAINED_PER_LEASE
                        + (long) group.subscribers.clients().size() * RETAINED_PER_CLIENT;
            }
        }
        groupBytes += subscriptions * RETAINED_PER_SUBSCRIPTION + unacknowledged * RETAINED_PER_MESSAGE;
        totals = new Totals(names, subscriptions, unacknowledged, nameBytes, groupBytes);
    }
}
