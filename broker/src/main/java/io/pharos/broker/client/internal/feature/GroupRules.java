package io.pharos.broker.client.internal.feature;

import io.pharos.broker.client.Clients;
import io.pharos.broker.client.ConsumerGroup;
import io.pharos.broker.client.Member;
import io.pharos.broker.client.QueueLocks;
import io.pharos.broker.group.Groups;
import io.pharos.broker.pull.PullGroups;
import io.pharos.broker.send.RetryGroups;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.remoting.LogLimiter;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What groups may do and what their members want, as pulls and failed messages ask for it. Thread-safe; never blocks. */
public final class GroupRules implements PullGroups, RetryGroups {
    private static final Logger LOG = LoggerFactory.getLogger(GroupRules.class);

    /** Groups that come into being before a heartbeat names them: a tenth of what there may be, for all hosts together. */
    private static final int MOST_BY_USE = 25_000;

    private final Groups groups;
    private final Clients clients;
    private final QueueLocks locks;
    private final Executor creating;
    private final LogLimiter noise;
    private volatile BiPredicate<String, String> poppedLast = (group, topic) -> false;

    /** Groups that are to be created: many pulls use one before it is there. */
    private final Set<String> wanted = ConcurrentHashMap.newKeySet();

    /** Those, and those that were created. */
    private final AtomicInteger begun = new AtomicInteger();

    /** Whether somebody is about to create them, all together: others wait for the same threads. */
    private final AtomicBoolean isUnderWay = new AtomicBoolean();

    /**
     * Asks the tables each time.
     *
     * @param creating creates groups, which waits for the disk
     * @param noise bounds the log lines of groups that cannot be created
     */
    public GroupRules(Groups groups, Clients clients, QueueLocks locks, Executor creating, LogLimiter noise) {
        this.groups = groups;
        this.clients = clients;
        this.locks = locks;
        this.creating = creating;
        this.noise = noise;
    }

    /** Sets the test for whether a group's latest progress in a topic was made by pop. */
    public void poppedLastBy(BiPredicate<String, String> groupAndTopic) {
        poppedLast = groupAndTopic;
    }

    @Override
    public boolean onlyPops(String group, String topic) {
        ConsumerGroup online = clients.group(group);
        return poppedLast.test(group, topic)
                && (online == null
                        || online.members().stream()
                                .noneMatch(member -> member.membership().isPushed()));
    }

    /** Whether a group exists, or is being created after its first use. */
    public boolean exists(String group) {
        return wanted.contains(group) || groups.contains(group);
    }

    @Override
    public Rights rightsOf(String group, String topic) {
        GroupConfig config = configOf(group);
        return new Rights(config.consumeEnable(), config.consumeBroadcastEnable(), groups.mayRead(group, topic));
    }

    @Override
    public @Nullable Subscribed subscribed(String group, String topic, long connectionId) {
        Member member = clients.member(group, connectionId);
        ConsumerGroup all = clients.group(group);
        if (member != null && member.complete()) {
            return all == null ? null : all.subscribed(member, topic);
        }
        Subscribed expected = clients.expected(group, topic);
        // Proxies and pooled clients send heartbeats and pulls over different connections.
        boolean usesGroup = expected == null && member == null && !clients.isEvicted(connectionId);
        return usesGroup && all != null ? all.subscribedByAny(topic) : expected;
    }

    @Override
    public Retry of(String group) {
        GroupConfig config = configOf(group);
        return new Retry(config.retryQueueNums(), config.retryMaxTimes(), locks.isAnyHeld(group));
    }

    /**
     * A group's settings. One that is used before any heartbeat named it has the defaults, which it is created with
     * meanwhile; when that fails, its next use tries again. Beyond what may come into being so, only a heartbeat creates it;
     * until then it is served, and nothing is kept of it.
     */
    private GroupConfig configOf(String group) {
        GroupConfig known = groups.find(group);
        if (known != null) {
            return known;
        }
        groups.checkCreatable(group);
        if (begun.get() < MOST_BY_USE && wanted.add(group)) {
            begun.incrementAndGet();
        }
        if (wanted.contains(group) && isUnderWay.compareAndSet(false, true)) {
            try {
                creating.execute(this::create);
            } catch (RejectedExecutionException full) {
                isUnderWay.set(false);
            }
        }
        return GroupConfig.of(group);
    }

    private synchronized void create() {
        // First, so that who comes too late for this time has another.
        isUnderWay.set(false);
        List<String> together = List.copyOf(wanted);
        try {
            groups.createAll(together);
        } catch (RequestFailed failure) {
            begun.addAndGet(-together.size());
            if (noise.allows()) {
                LOG.warn("creating groups failed, retrying at their next use reason=[{}]", failure.remark());
            }
        } finally {
            together.forEach(wanted::remove);
        }
    }
}
