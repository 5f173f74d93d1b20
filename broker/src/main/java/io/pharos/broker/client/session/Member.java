package io.pharos.broker.client.session;

import io.pharos.broker.client.filter.TagSelection;
import io.pharos.broker.client.session.PullGroups.Subscribed;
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
    private static final int MAX_TOPICS = 3;

    private final Session session;
    private final Connection connection;
    private final String clientId;
    private final @Nullable Language language;
    private final int version;
    private final Membership membership;
    private final boolean complete;
    private final int fingerprint;
    private final long subscribedMillis;

    /** Built once per subscription change, so that pulls need not parse anything. */
    private final Map<String, Subscribed> selections;

    private final Subscribed notSubscribed;

    /**
     * Creates a member.
     *
     * @param session the client's session; the membership ends with it
     * @param membership the client's latest report, including its own subscriptions
     * @param complete whether the client has ever sent its full subscriptions
     * @param fingerprint the fingerprint of the subscriptions; 0 if the client sends none
     * @param subscribedMillis since when the client has had these subscriptions
     */
    Member(Session session, Membership membership, boolean complete, int fingerprint, long subscribedMillis) {
        this.subscribedMillis = subscribedMillis;
        this.session = session;
        connection = session.connection;
        clientId = session.clientId;
        language = session.language;
        version = session.version;
        this.membership = membership;
        this.complete = complete;
        this.fingerprint = fingerprint;
        notSubscribed = new Subscribed(false, isBroadcasting(), isSharing(membership), 0, TagSelection.ALL);
        selections = selections(membership);
    }

    /** Returns the member's state after a heartbeat. {@code before} is null for a new member. */
    static Member after(
            @Nullable Member before, Session session, Membership reported, HeartBeatBody heartbeat, long nowMillis) {
        boolean isShort = heartbeat.leavesSubscriptionsOut();
        if (before != null && isShort) {
            return new Member(
                    session,
                    reported.with(before.membership.subscriptions()),
                    before.complete,
                    before.fingerprint,
                    before.subscribedMillis);
        }
        // Apache RocketMQ's clients give a subscription a new version at each rebalance, which changes no filter.
        long since = before != null && before.selectsAs(reported) ? before.subscribedMillis : nowMillis;
        return new Member(session, reported, !isShort, isShort ? 0 : heartbeat.fingerprint(), since);
    }

    /** Builds a member's selections, by topic. */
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

    /** Selects by the subscription's tag hashes, or by its expression if it has none. */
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

    /** The connection that the membership belongs to. */
    public Connection connection() {
        return connection;
    }

    /** The id that the client reports. */
    public String clientId() {
        return clientId;
    }

    /** The client's language; null if unknown. */
    public @Nullable Language language() {
        return language;
    }

    /** The ordinal of the client's release. */
    public int version() {
        return version;
    }

    /** The membership that the client reported last. */
    public Membership membership() {
        return membership;
    }

    /** Whether the client has ever sent its full subscriptions. */
    public boolean complete() {
        return complete;
    }

    /** Since when it has had its present subscriptions, in milliseconds since 1970. */
    public long subscribedMillis() {
        return subscribedMillis;
    }

    /** See {@link RebalanceNotifier}. */
    boolean pausesBetweenRebalances() {
        return session.isApacheJava5();
    }

    int fingerprint() {
        return fingerprint;
    }

    /** The member's own subscriptions, by topic. Those of other members do not affect them. */
    public Map<String, Subscription> subscriptions() {
        return membership.subscriptions();
    }

    /** Returns the member's subscription to a topic. Cheap: nothing is parsed. */
    public Subscribed subscribed(String topic) {
        return selections.getOrDefault(topic, notSubscribed);
    }

    boolean isBroadcasting() {
        return membership.isBroadcasting();
    }

    /** Whether a full or abbreviated heartbeat leaves this membership unchanged. */
    boolean matches(Membership reported, HeartBeatBody heartbeat) {
        return complete
                && fingerprint == heartbeat.fingerprint()
                && (heartbeat.leavesSubscriptionsOut()
                        ? membership.equals(reported.with(membership.subscriptions()))
                        : membership.equals(reported));
    }

    /** Whether both have the same topics with the same expressions, apart from retry topics, which clients add. */
    boolean subscribesAs(Member other) {
        return isCoveredBy(other) && other.isCoveredBy(this);
    }

    /** Whether this member already has every subscription of a membership. */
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

    /** Describes the first three topics on which two members differ, in one sentence. */
    String differenceFrom(Member other) {
        Set<String> topics = new TreeSet<>(subscriptions().keySet());
        topics.addAll(other.subscriptions().keySet());
        topics.removeIf(topic -> agreesOn(topic, other));
        String named = topics.stream()
                .limit(MAX_TOPICS)
                .map(topic -> "topic[" + Quoted.bounded(topic) + "] as " + expression(topic) + " against "
                        + other.expression(topic))
                .collect(Collectors.joining(", "));
        return "client[" + Quoted.bounded(clientId) + "] subscribes differently from client["
                + Quoted.bounded(other.clientId) + "]: " + named
                + (topics.size() > MAX_TOPICS ? " and " + (topics.size() - MAX_TOPICS) + " more topics" : "");
    }

    private String expression(String topic) {
        Subscription subscription = subscriptions().get(topic);
        return subscription == null ? "nothing" : "[" + Quoted.bounded(subscription.expression()) + "]";
    }
}
