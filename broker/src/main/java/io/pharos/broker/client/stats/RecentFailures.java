package io.pharos.broker.client.stats;

import io.pharos.protocol.internal.group.GetFailures;
import io.pharos.protocol.internal.group.GetRetryStatus;
import io.pharos.protocol.internal.group.ReportFailures;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The last failures of messages, and the retry settings of members, as consumers have reported them. An entry may be outdated.
 * Nothing is stored or replicated. When the memory is used up, the group with the most bytes loses its oldest entry. Thread-safe.
 */
public final class RecentFailures {
    static final long MAX_BYTES = 4 << 20;

    /** Of each kind, so that a flood of first failures does not replace the messages that keep failing. */
    static final int MAX_PER_GROUP = 200;

    private static final int MAX_NAME_CHARS = 255;
    private static final int ENTRY_BYTES = 300;

    private final Map<String, Group> groups = new HashMap<>();
    private final NavigableSet<Group> bySize =
            new TreeSet<>(Comparator.<Group>comparingLong(group -> group.bytes).thenComparing(group -> group.name));
    private long bytes;

    /**
     * A failure, without its number of waiting messages.
     *
     * @param leaseTopic the topic of its lease, which may be a retry topic; null if it was pulled
     */
    public record Entry(
            GetFailures.Failure failure, @Nullable String leaseTopic, boolean blocksQueue) {
        public ReportFailures.Id id() {
            return new ReportFailures.Id(failure.topic(), failure.messageId());
        }
    }

    /** A member's settings, and when it last reported them. */
    public record Settings(GetRetryStatus.Member member, long reportedNanos) {}

    private static final class Group {
        final String name;
        final Map<ReportFailures.Id, Entry> first = new LinkedHashMap<>();
        final Map<ReportFailures.Id, Entry> repeated = new LinkedHashMap<>();
        final Map<String, Settings> members = new LinkedHashMap<>();
        long bytes;

        Group(String name) {
            this.name = name;
        }

        <K, V> void put(Map<K, V> table, K key, V value) {
            remove(table, key);
            table.put(key, value);
            bytes += bytesOf(value);
            if (table.size() > MAX_PER_GROUP) {
                removeOldest(table);
            }
        }

        <K> void remove(Map<K, ?> table, K key) {
            bytes -= bytesOf(table.remove(key));
        }

        <K> void removeOldest(Map<K, ?> table) {
            remove(table, table.keySet().iterator().next());
        }

        void finish(ReportFailures.Id id) {
            remove(first, id);
            remove(repeated, id);
        }

        List<Entry> entries() {
            return Stream.concat(first.values().stream(), repeated.values().stream())
                    .toList();
        }
    }

    private static long bytesOf(@Nullable Object value) {
        if (value instanceof Entry entry) {
            GetFailures.Failure failure = entry.failure;
            return ENTRY_BYTES
                    + bytesOfText(failure.cause())
                    + bytesOfText(failure.messageId())
                    + bytesOfText(failure.topic());
        }
        return value instanceof Settings settings
                ? ENTRY_BYTES + bytesOfText(settings.member.clientId()) + bytesOfText(settings.member.delays())
                : 0;
    }

    private static long bytesOfText(@Nullable String text) {
        return text == null ? 0 : (long) Character.BYTES * text.length();
    }

    /** Replaces the message's earlier failure. The caller has bounded the cause. */
    public void add(String group, Entry entry) {
        if (entry.failure.messageId().length() <= MAX_NAME_CHARS) {
            change(group, tables -> {
                tables.finish(entry.id());
                tables.put(entry.failure.attempt() > 1 ? tables.repeated : tables.first, entry.id(), entry);
            });
        }
    }

    public void add(String group, Settings settings) {
        GetRetryStatus.Member member = settings.member;
        if (bytesOfText(member.clientId()) + bytesOfText(member.delays()) <= 4 * MAX_NAME_CHARS) {
            change(group, tables -> tables.put(tables.members, member.clientId(), settings));
        }
    }

    public void finish(String group, Collection<ReportFailures.Id> messages) {
        change(group, tables -> messages.forEach(tables::finish));
    }

    public synchronized List<Entry> of(String group) {
        Group tables = groups.get(group);
        return tables == null ? List.of() : tables.entries();
    }

    public synchronized @Nullable Entry find(String group, ReportFailures.Id id) {
        Group tables = groups.get(group);
        return tables == null ? null : tables.repeated.getOrDefault(id, tables.first.get(id));
    }

    public synchronized List<Settings> membersOf(String group) {
        Group tables = groups.get(group);
        return tables == null ? List.of() : List.copyOf(tables.members.values());
    }

    public synchronized long bytes() {
        return bytes;
    }

    synchronized void forgetGroup(String group) {
        update(group, tables -> tables.bytes = 0);
    }

    synchronized void forgetTopic(String topic) {
        for (String group : List.copyOf(groups.keySet())) {
            update(
                    group,
                    tables -> tables.entries().stream()
                            .filter(entry -> entry.failure.topic().equals(topic))
                            .forEach(entry -> tables.finish(entry.id())));
        }
    }

    public synchronized void clear() {
        groups.clear();
        bySize.clear();
        bytes = 0;
    }

    private synchronized void change(String group, Consumer<Group> action) {
        update(group, action);
        while (bytes > MAX_BYTES) {
            update(bySize.last().name, largest -> {
                if (!largest.first.isEmpty()) {
                    largest.removeOldest(largest.first);
                } else if (!largest.repeated.isEmpty()) {
                    largest.removeOldest(largest.repeated);
                } else {
                    largest.removeOldest(largest.members);
                }
            });
        }
    }

    /** A group without bytes is removed. */
    private void update(String name, Consumer<Group> action) {
        Group group = groups.computeIfAbsent(name, Group::new);
        bySize.remove(group);
        bytes -= group.bytes;
        action.accept(group);
        bytes += group.bytes;
        if (group.bytes == 0) {
            groups.remove(name);
        } else {
            bySize.add(group);
        }
    }
}
