package io.pharos.broker.client.session;

import io.pharos.broker.client.filter.TagSelection;
import io.pharos.protocol.broker.GetConsumerListByGroup;
import io.pharos.protocol.broker.Subscription;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A snapshot of a group's members. Immutable: each change creates a new instance. */
public final class ConsumerGroup {
    private static final int MAX_SENTENCES = 10;

    private final String name;
    private final Map<MemberKey, Member> members;
    private final LongAdder skipped;
    private final boolean mixed;

    /** Caches the selections, which count skipped messages, of members whose subscriptions differ. */
    private final Map<MemberTopic, PullGroups.Subscribed> countingSelections = new ConcurrentHashMap<>(0);

    /** The union of the members' subscriptions, by topic. The cached selections share it because it is large. */
    private final Map<String, PullGroups.Subscribed> unions = new ConcurrentHashMap<>(0);

    /** Encoded once, however many members request it. */
    private volatile @Nullable ByteBuffer idList;

    /** Creates a group without members. */
    ConsumerGroup(String name) {
        this(name, Map.of(), new LongAdder(), false);
    }

    private ConsumerGroup(String name, Map<MemberKey, Member> members, LongAdder skipped, boolean mixed) {
        this.name = name;
        this.members = members;
        this.skipped = skipped;
        this.mixed = mixed;
    }

    /** A client on a connection. */
    record MemberKey(long connectionId, String clientId) {}

    private record MemberTopic(Member member, String topic) {}

    public String name() {
        return name;
    }

    /** The members, in the order in which they joined. */
    public Collection<Member> members() {
        return members.values();
    }

    /** The distinct client ids of the members. An id that is connected twice must not count as two members. */
    public Set<String> clientIds() {
        Set<String> ids = new TreeSet<>();
        members.values().forEach(member -> ids.add(member.clientId()));
        return ids;
    }

    /** The members that divide the queues among themselves. A gRPC consumer pulls none, so it counts only among its like. */
    private Collection<Member> sharers() {
        List<Member> pulling = members.values().stream()
                .filter(member -> !"CONSUME_POP".equals(member.membership().consumeType()))
                .toList();
        return pulling.isEmpty() ? members.values() : pulling;
    }

    /** The distinct client ids of those members. */
    Set<String> sharerIds() {
        return sharers().stream().map(Member::clientId).collect(Collectors.toCollection(TreeSet::new));
    }

    /** The client ids of those that subscribe to a topic, or have not reported their subscriptions yet. */
    List<String> subscriberIds(String topic) {
        return sharers().stream()
                .filter(member -> !member.complete() || member.subscriptions().containsKey(topic))
                .map(Member::clientId)
                .toList();
    }

    /** The response body of GET_CONSUMER_LIST_BY_GROUP. */
    ByteBuffer idList() {
        ByteBuffer known = idList;
        if (known == null) {
            known = ByteBuffer.wrap(new GetConsumerListByGroup.Answer(List.copyOf(sharerIds())).encode())
                    .asReadOnlyBuffer();
            idList = known;
        }
        return known.duplicate();
    }

    /** Returns the member with a client id, or null. */
    public @Nullable Member named(String clientId) {
        for (Member member : members.values()) {
            if (member.clientId().equals(clientId)) {
                return member;
            }
        }
        return null;
    }

    /** The subscriptions of all members, by topic. The newest version wins for each topic. */
    public SortedMap<String, Subscription> subscriptions() {
        SortedMap<String, Subscription> all = new TreeMap<>();
        members.values()
                .forEach(member -> member.subscriptions()
                        .forEach((topic, subscription) ->
                                all.merge(topic, subscription, (a, b) -> a.version() >= b.version() ? a : b)));
        return all;
    }

    /**
     * Describes how the members' subscriptions differ: the number of skipped messages, and one sentence for each of the
     * first ten members that differ from the first member. Empty if all are the same.
     */
    public List<String> differences() {
        if (!mixed) {
            return List.of();
        }
        List<String> sentences = new ArrayList<>();
        if (passedOver() > 0) {
            sentences.add(passedOver() + " messages were skipped by the owner of their queue though other members want"
                    + " them; all members of a group must subscribe alike");
        }
        Member first = null;
        for (Member member : members.values()) {
            if (!member.complete()) {
                continue;
            }
            if (first == null) {
                first = member;
            } else if (!member.subscribesAs(first) && sentences.size() <= MAX_SENTENCES) {
                sentences.add(member.differenceFrom(first));
            }
        }
        return sentences;
    }

    /** Whether members subscribe differently. */
    boolean isMixed() {
        return mixed;
    }

    private static boolean differ(Collection<Member> members) {
        Member before = null;
        for (Member member : members) {
            if (member.complete()) {
                if (before != null && !member.subscribesAs(before)) {
                    return true;
                }
                before = member;
            }
        }
        return false;
    }

    /**
     * Returns the selection that filters a member's pulls from a topic. It counts the skipped messages that other
     * members subscribe to: a queue has one owner, so no member receives them.
     */
    public PullGroups.Subscribed subscribed(Member member, String topic) {
        PullGroups.Subscribed own = member.subscribed(topic);
        return !mixed || !own.known() || own.broadcasting() || own.tags().isAll()
                ? own
                : countingSelections.computeIfAbsent(
                        new MemberTopic(member, topic), memberTopic -> counting(own, topic));
    }

    /** The union of the members' subscriptions to a topic, or the newest if that is SQL92; null when no member has one. */
    public PullGroups.@Nullable Subscribed subscribedByAny(String topic) {
        PullGroups.Subscribed cached = unions.get(topic);
        if (cached != null) {
            return cached;
        }
        List<PullGroups.Subscribed> all = members.values().stream()
                .map(member -> member.subscribed(topic))
                .filter(PullGroups.Subscribed::known)
                .toList();
        if (all.isEmpty()) {
            return null;
        }
        PullGroups.Subscribed newest = Collections.max(all, Comparator.comparingLong(PullGroups.Subscribed::version));
        return unions.computeIfAbsent(
                topic,
                same -> new PullGroups.Subscribed(
                        true,
                        newest.broadcasting(),
                        newest.sharing(),
                        newest.version(),
                        newest.tags().isSql()
                                ? newest.tags()
                                : TagSelection.anyOf(all.stream()
                                        .map(PullGroups.Subscribed::tags)
                                        .toList())));
    }

    private PullGroups.Subscribed counting(PullGroups.Subscribed own, String topic) {
        TagSelection any =
                Objects.requireNonNullElse(subscribedByAny(topic), own).tags();
        TagSelection tags = own.tags().beside(any, skipped::increment);
        return new PullGroups.Subscribed(true, false, own.sharing(), own.version(), tags);
    }

    /**
     * The number of messages that their queue's owner skipped although another member subscribes to them, counted since
     * the group has had members.
     */
    public long passedOver() {
        return skipped.sum();
    }

    /**
     * Returns the first member, other than the given one, that has reported its subscriptions; null if there is none.
     */
    @Nullable
    Member firstOtherThan(MemberKey key) {
        for (Map.Entry<MemberKey, Member> entry : members.entrySet()) {
            if (entry.getValue().complete() && !entry.getKey().equals(key)) {
                return entry.getValue();
            }
        }
        return null;
    }

    ConsumerGroup with(MemberKey key, Member member) {
        Map<MemberKey, Member> changed = new LinkedHashMap<>(members);
        changed.put(key, member);
        // If all members agree, comparing with one is enough. This avoids pairwise comparisons when many join.
        Member other = firstOtherThan(key);
        boolean differs =
                mixed ? differ(changed.values()) : other != null && member.complete() && !member.subscribesAs(other);
        return new ConsumerGroup(name, changed, skipped, differs);
    }

    ConsumerGroup without(MemberKey key) {
        Map<MemberKey, Member> changed = new LinkedHashMap<>(members);
        changed.remove(key);
        return new ConsumerGroup(name, changed, skipped, mixed && differ(changed.values()));
    }

    boolean isEmpty() {
        return members.isEmpty();
    }
}
