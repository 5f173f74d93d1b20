package io.pharos.broker.client;

import io.pharos.broker.pull.PullGroups.Subscribed;
import io.pharos.broker.pull.TagSelection;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Language;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.Connection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One client in one consumer group, over one connection. Immutable. */
public final class Member {
    private static final int MOST_TOPICS = 3;

    private final Connection connection;
    private final String clientId;
    private final @Nullable Language language;
    private final int version;
    private final Membership membership;
    private final boolean complete;
    private final int fingerprint;
    private final long subscribedMillis;

    /** Made once for each change of the subscriptions, so that no pull has to. */
    private final Map<String, Subscribed> selections;

    private final Subscribed nothing;

    /**
     * A client in a group.
     *
     * @param session what ends this one ends the membership
     * @param membership what it said of itself last, its own subscriptions among it
     * @param complete whether the subscriptions were ever said in full
     * @param fingerprint of the subscriptions; 0 when it sends none
     * @param subscribedMillis since when it has had these subscriptions
     */
    Member(Session session, Membership membership, boolean complete, int fingerprint, long subscribedMillis) {
        this.subscribedMillis = subscribedMillis;
        connection = session.connection;
        clientId = session.clientId;
        language = session.language;
        version = session.version;
        this.membership = membership;
        this.complete = complete;
        this.fingerprint = fingerprint;
        nothing = new Subscribed(false, isBroadcasting(), isSharing(membership), 0, TagSelection.ALL);
        selections = selections(membership);
    }

    /** The member as a heartbeat leaves it. {@code before} is null if it joins. */
    static Member after(@Nullable Member before, Session session, Membership said, HeartBeatBody beat, long nowMillis) {
        boolean isShort = beat.leavesSubscriptionsOut();
        if (before != null && isShort) {
            return new Member(
                    session,
                    said.with(before.membership.subscriptions()),
                    before.complete,
                    before.fingerprint,
                    before.subscribedMillis);
        }
        // Apache RocketMQ's clients give a subscription a new version at each rebalance, which changes no filter.
        long since = before != null && before.selectsAs(said) ? before.subscribedMillis : nowMillis;
        return new Member(session, said, !isShort, isShort ? 0 : beat.fingerprint(), since);
    }

    /** What a member wants, by topic. */
    static Map<String, Subscribed> selections(Membership membership) {
        boolean broadcasting = membership.isBroadcasting();
        boolean sharing = isSharing(membership);
        Map<String, Subscribed> selections = new HashMap<>();
        membership.subscriptions().values().stream()
                .filter(subscription ->
                        subscription.isByTags() || subscription.expressionType().equals(Subscription.SQL92))
                .forEach(subscription -> selections.put(
                        subscription.topic(),
                        new Subscribed(true, broadcasting, sharing, subscription.version(), tagsOf(subscription))));
        return selections;
    }

    static boolean isSharing(Membership membership) {
        return !membership.isBroadcasting() && membership.isPushed();
    }

    /** By the hashes that it sent, as the original selects; by the expression when it sent none. */
    private static TagSelection tagsOf(Subscription subscription) {
        if (!subscription.isByTags()) {
            return TagSelection.ofSql(subscription.expression());
        }
        boolean all = subscription.expression().equals("*");
        return all || subscription.tagCodes().isEmpty()
                ? TagSelection.parse(subscription.expression())
                : TagSelection.of(subscription.tagCodes().stream()
                        .mapToInt(Integer::intValue)
                        .toArray());
    }

    /** The one that it belongs to. */
    public Connection connection() {
        return connection;
    }

    /** As it names itself. */
    public String clientId() {
        return clientId;
    }

    /** Null when not known. */
    public @Nullable Language language() {
        return language;
    }

    /** Ordinal of its release. */
    public int version() {
        return version;
    }

    /** What it said of itself last. */
    public Membership membership() {
        return membership;
    }

    /** Whether its subscriptions were ever said in full. */
    public boolean complete() {
        return complete;
    }

    /** Since when it has had its present subscriptions, in milliseconds since 1970. Not part of the public API. */
    public long subscribedMillis() {
        return subscribedMillis;
    }

    int fingerprint() {
        return fingerprint;
    }

    /** Its own subscriptions, by topic; what others of the group subscribe changes nothing. */
    public Map<String, Subscription> subscriptions() {
        return membership.subscriptions();
    }

    /** What it wants of a topic. Cheap: nothing is parsed. */
    public Subscribed subscribed(String topic) {
        return selections.getOrDefault(topic, nothing);
    }

    boolean isBroadcasting() {
        return membership.isBroadcasting();
    }

    /** Whether a heartbeat says of this membership what is known, in full or by leaving it out. */
    boolean isAs(Membership said, HeartBeatBody beat) {
        return complete
                && fingerprint == beat.fingerprint()
                && (beat.leavesSubscriptionsOut()
                        ? membership.equals(said.with(membership.subscriptions()))
                        : membership.equals(said));
    }

    /** Whether both have the same topics with the same expressions, apart from retry topics, which clients add. */
    boolean subscribesAs(Member other) {
        return isCoveredBy(other) && other.isCoveredBy(this);
    }

    /** Whether it has each subscription of a membership already. */
    private boolean selectsAs(Membership other) {
        return other.subscriptions().values().stream().allMatch(theirs -> {
            Subscription mine = subscriptions().get(theirs.topic());
            return mine != null && mine.selectsAs(theirs);
        });
    }

    private boolean isCoveredBy(Member other) {
        return subscriptions().keySet().stream().allMatch(topic -> agreesOn(topic, other));
    }

    private boolean agreesOn(String topic, Member other) {
        Subscription mine = subscriptions().get(topic);
        Subscription theirs = other.subscriptions().get(topic);
        return topic.startsWith(Names.RETRY) || (mine != null && theirs != null && mine.selectsAs(theirs));
    }

    /** A sentence that names the topics on which two members differ, the first three of them. */
    String differenceFrom(Member other) {
        Set<String> topics = new TreeSet<>(subscriptions().keySet());
        topics.addAll(other.subscriptions().keySet());
        topics.removeIf(topic -> agreesOn(topic, other));
        String named = topics.stream()
                .limit(MOST_TOPICS)
                .map(topic -> "topic[" + Quoted.bounded(topic) + "] as " + expression(topic) + " against "
                        + other.expression(topic))
                .collect(Collectors.joining(", "));
        return "client[" + Quoted.bounded(clientId) + "] subscribes differently from client["
                + Quoted.bounded(other.clientId) + "]: " + named
                + (topics.size() > MOST_TOPICS ? " and " + (topics.size() - MOST_TOPICS) + " more topics" : "");
    }

    private String expression(String topic) {
        Subscription subscription = subscriptions().get(topic);
        return subscription == null ? "nothing" : "[" + Quoted.bounded(subscription.expression()) + "]";
    }
}
