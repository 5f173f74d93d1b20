package io.pharos.broker.client;

import io.pharos.broker.pull.PullGroups;
import io.pharos.broker.pull.TagSelection;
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
import org.jspecify.annotations.Nullable;

/** The members of a group at one moment. Immutable: each change gives another one. */
public final class ConsumerGroup {
    private static final int MOST_SENTENCES = 10;

    private final String name;
    private final Map<MemberKey, Member> members;
    private final LongAdder passedOver;
    private final boolean mixed;

    /** Selections of members that differ, made once. */
    private final Map<Wish, PullGroups.Subscribed> counted = new ConcurrentHashMap<>(0);

    /** What any member wants, by topic: shared by those selections, as it is as long as all of them together. */
    private final Map<String, PullGroups.Subscribed> wanted = new ConcurrentHashMap<>(0);

    /** Encoded once, however many members ask for it. */
    private volatile @Nullable ByteBuffer idList;

    /** One without members. */
    ConsumerGroup(String name) {
        this(name, Map.of(), new LongAdder(), false);
    }

    private ConsumerGroup(String name, Map<MemberKey, Member> members, LongAdder passedOver, boolean mixed) {
        this.name = name;
        this.members = members;
        this.passedOver = passedOver;
        this.mixed = mixed;
    }

    /** A client on a connection. */
    record MemberKey(long connectionId, String clientId) {}

    private record Wish(Member member, String topic) {}

    public String name() {
        return name;
    }

    /** In the order of their coming. */
    public Collection<Member> members() {
        return members.values();
    }

    /** Their client ids, each once: one that is there twice must not count for two. */
    public Set<String> clientIds() {
        Set<String> ids = new TreeSet<>();
        members.values().forEach(member -> ids.add(member.clientId()));
        return ids;
    }

    /** The body that answers GET_CONSUMER_LIST_BY_GROUP. */
    ByteBuffer idList() {
        ByteBuffer known = idList;
        if (known == null) {
            known = ByteBuffer.wrap(new GetConsumerListByGroup.Answer(List.copyOf(clientIds())).encode())
                    .asReadOnlyBuffer();
            idList = known;
        }
        return known.duplicate();
    }

    /** The member with an id; null when there is none. */
    public @Nullable Member named(String clientId) {
        for (Member member : members.values()) {
            if (member.clientId().equals(clientId)) {
                return member;
            }
        }
        return null;
    }

    /** What its members subscribe together, by topic; of each topic the newest. */
    public SortedMap<String, Subscription> subscriptions() {
        SortedMap<String, Subscription> all = new TreeMap<>();
        members.values()
                .forEach(member -> member.subscriptions()
                        .forEach((topic, subscription) ->
                                all.merge(topic, subscription, (a, b) -> a.version() >= b.version() ? a : b)));
        return all;
    }

    /**
     * What differs between its members' subscriptions: what has come of it, and a sentence for each of the first ten that are
     * not as the first member; empty for none.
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
            } else if (!member.subscribesAs(first) && sentences.size() <= MOST_SENTENCES) {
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
     * What a member wants of a topic, as its pulls select. When others want something else, what they miss by it is counted: a
     * queue has one owner, and what he passes over nobody gets.
     */
    public PullGroups.Subscribed subscribed(Member member, String topic) {
        PullGroups.Subscribed own = member.subscribed(topic);
        return !mixed || !own.known() || own.broadcasting() || own.tags().isAll()
                ? own
                : counted.computeIfAbsent(new Wish(member, topic), wish -> counting(own, topic));
    }

    /** The union of the members' subscriptions to a topic, or the newest if that is SQL92; null when no member has one. */
    public PullGroups.@Nullable Subscribed subscribedByAny(String topic) {
        PullGroups.Subscribed cached = wanted.get(topic);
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
        return wanted.computeIfAbsent(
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
        TagSelection tags = own.tags().beside(any, passedOver::increment);
        return new PullGroups.Subscribed(true, false, own.sharing(), own.version(), tags);
    }

    /** Messages that the owner of their queue passed over though another member wants them, since the group has members. */
    public long passedOver() {
        return passedOver.sum();
    }

    /** The first that has said its subscriptions and is not the one of a key; null when there is none. */
    @Nullable
    Member firstBeside(MemberKey key) {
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
        // Where all are alike, one of them speaks for the others: a thousand who join are not compared with each other.
        Member other = firstBeside(key);
        boolean differs =
                mixed ? differ(changed.values()) : other != null && member.complete() && !member.subscribesAs(other);
        return new ConsumerGroup(name, changed, passedOver, differs);
    }

    ConsumerGroup without(MemberKey key) {
        Map<MemberKey, Member> changed = new LinkedHashMap<>(members);
        changed.remove(key);
        return new ConsumerGroup(name, changed, passedOver, mixed && differ(changed.values()));
    }

    boolean isEmpty() {
        return members.isEmpty();
    }
}
