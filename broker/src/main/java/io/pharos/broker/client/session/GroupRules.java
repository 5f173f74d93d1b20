package io.pharos.broker.client.session;

import io.pharos.broker.core.memory.CreationRequests;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.memory.OwnerCounts;
import io.pharos.broker.core.memory.TableLimit;
import io.pharos.broker.state.access.Rights;
import io.pharos.broker.state.group.Groups;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.pause.GroupPause;
import io.pharos.protocol.internal.retry.RetryPolicy;
import io.pharos.remoting.LogLimiter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the permissions of groups and their members' subscriptions for pulls and retries. Thread-safe; never blocks.
 */
public final class GroupRules implements PullGroups, RetryGroups {
    private static final Logger LOG = LoggerFactory.getLogger(GroupRules.class);

    /**
     * The limit, for all hosts together, on groups created by use before a heartbeat: a tenth of the broker's limit.
     */
    private static final int MAX_CREATED_BY_USE = 25_000;

    private final Groups groups;
    private final Clients clients;
    private final QueueLocks locks;
    private final Executor creating;
    private final LogLimiter logLimiter;

    /** The groups whose creation is pending, with their creators. Many pulls may use a group before it exists. */
    private final Map<String, String> pending = new ConcurrentHashMap<>();

    private final OwnerCounts byCreator = new OwnerCounts();
    private final CreationRequests requests;
    private final TableLimit limit;

    /** The number of groups that are pending or were created by use. */
    private final AtomicInteger createdByUse = new AtomicInteger();

    /**
     * Whether a task to create the pending groups is scheduled. One is enough, and other work needs the same threads.
     */
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    /**
     * Creates the rules, which cache nothing from the tables.
     *
     * @param creating creates groups, which blocks on disk I/O
     * @param logLimiter limits the log lines about groups that cannot be created
     */
    public GroupRules(
            Groups groups,
            Clients clients,
            QueueLocks locks,
            Executor creating,
            LogLimiter logLimiter,
            MemoryBudget memory) {
        requests = memory.creationRequests();
        limit = memory.report(new TableLimit(
                new TableLimit.Description(
                        "implicit_groups",
                        "groups that were created without a heartbeat since its start",
                        "create groups with 'pharos group create', or reuse their names; a restart resets the count"),
                () -> MAX_CREATED_BY_USE,
                createdByUse::get,
                "creator",
                byCreator));
        this.groups = groups;
        this.clients = clients;
        this.locks = locks;
        this.creating = creating;
        this.logLimiter = logLimiter;
    }

    /** Whether a group exists, or is being created after its first use. */
    public boolean exists(String group) {
        return pending.containsKey(group) || groups.contains(group);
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
    public boolean isPaused(String group) {
        return GroupPause.appliesTo(group, groups::find);
    }

    @Override
    public RetryPolicy policyOf(String group) {
        return RetryPolicy.of(groups.find(group));
    }

    @Override
    public Retry of(String group) {
        GroupConfig config = configOf(group);
        return new Retry(config.retryQueueNums(), config.retryMaxTimes(), locks.isAnyHeld(group));
    }

    /**
     * Returns a group's settings. A group that is used before any heartbeat names it has the defaults, and is created
     * with them in the background; if that fails, the next use tries again. Above the limit on such groups, only a
     * heartbeat creates it. Until then it is served, but none of its state is kept.
     */
    private GroupConfig configOf(String group) {
        GroupConfig known = groups.find(group);
        if (known != null) {
            return known;
        }
        groups.checkCreatable(group);
        String creator = requests.creatorOf("groups", group);
        if (limit.hasRoomFor(creator, 1) && pending.putIfAbsent(group, creator) == null) {
            count(creator, 1);
        }
        if (pending.containsKey(group) && isScheduled.compareAndSet(false, true)) {
            try {
                creating.execute(this::create);
            } catch (RejectedExecutionException full) {
                isScheduled.set(false);
            }
        }
        return GroupConfig.of(group);
    }

    private synchronized void create() {
        // Cleared first, so that a group that misses this batch schedules another.
        isScheduled.set(false);
        // A creator that is over its share must not fail the others' groups.
        Map<String, List<String>> batches = new HashMap<>();
        pending.forEach((group, creator) ->
                batches.computeIfAbsent(creator, absent -> new ArrayList<>()).add(group));
        batches.forEach(this::create);
    }

    private void count(String creator, int more) {
        createdByUse.addAndGet(more);
        byCreator.add(creator, more);
    }

    private void create(String creator, List<String> batch) {
        try {
            groups.createAll(batch);
        } catch (RequestFailed failure) {
            count(creator, -batch.size());
            if (logLimiter.allows()) {
                LOG.warn("creating groups failed, retrying at their next use reason=[{}]", failure.remark());
            }
        } finally {
            batch.forEach(pending::remove);
        }
    }
}
