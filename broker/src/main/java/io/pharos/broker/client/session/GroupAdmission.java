package io.pharos.broker.client.session;

import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.route.Names;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Admits consumers to groups, and creates new groups with their retry topics. Groups that are requested while the disk
 * is busy are created together. Thread-safe. Source: Apache RocketMQ's {@code ClientManageProcessor}.
 */
public final class GroupAdmission implements HeartbeatGroups {

    /** The number of groups that the clients of one host may create: a tenth of the broker's limit. */
    private static final int MAX_PER_HOST = 25_000;

    private final Groups groups;
    private final Topics topics;
    private final Executor creating;
    private final BooleanSupplier isLogWritable;
    private final Supplier<CompletionStage<@Nullable Void>> registered;

    /** The groups whose creation is pending. */
    private final Set<String> pending = ConcurrentHashMap.newKeySet();

    private final HostShares quota = new HostShares("groups", MAX_PER_HOST, "mqadmin updateSubGroup");

    /**
     * Creates the admission, which caches nothing from the tables.
     *
     * @param creating creates groups, which blocks on disk I/O
     * @param registered completes when the name servers have all topics: a consumer queries its retry route next
     */
    public GroupAdmission(
            Groups groups,
            Topics topics,
            Executor creating,
            Supplier<CompletionStage<@Nullable Void>> registered,
            BooleanSupplier isLogWritable) {
        this.isLogWritable = isLogWritable;
        this.registered = registered;
        this.groups = groups;
        this.topics = topics;
        this.creating = creating;
    }

    /** A retry topic is created only by a record. Otherwise the other replicas might never get it. */
    private boolean isComplete(String group) {
        return groups.find(group) != null
                && (topics.find(Names.RETRY + group) != null || !isLogWritable.getAsBoolean());
    }

    @Override
    public CompletionStage<?> create(Collection<Membership> consumers, String host) {
        // A pop consumer may never reach the master, so what a slave created for it would exist only there.
        List<String> missing = consumers.stream()
                .filter(consumer -> !"CONSUME_POP".equals(consumer.consumeType()) || isLogWritable.getAsBoolean())
                .map(Membership::group)
                .filter(group -> !isComplete(group))
                .toList();
        if (missing.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        List<String> counted = reserve(missing, host);
        try {
            return CompletableFuture.runAsync(() -> create(missing), creating)
                    .whenComplete((created, failure) -> {
                        if (failure != null) {
                            quota.giveBack(host, counted.size());
                        }
                    })
                    .thenCompose(created -> registered.get());
        } catch (RejectedExecutionException full) {
            counted.forEach(pending::remove);
            quota.giveBack(host, counted.size());
            throw full;
        }
    }

    /** Charges the host for the groups that are not pending yet, so that a group counts once for all its consumers. */
    private List<String> reserve(List<String> missing, String host) {
        List<String> fresh =
                missing.stream().filter(group -> !pending.contains(group)).toList();
        quota.take(host, fresh.size());
        List<String> counted = fresh.stream().filter(pending::add).toList();
        quota.giveBack(host, fresh.size() - counted.size());
        return counted;
    }

    /** A task that waited for another one finds that its groups were created in the other's batch. */
    private synchronized void create(List<String> missing) {
        Set<String> batch = new TreeSet<>(missing);
        batch.addAll(pending);
        try {
            if (!batch.stream().allMatch(this::isComplete)) {
                createAll(batch);
            }
        } catch (RequestFailed refused) {
            if (Set.copyOf(missing).containsAll(batch)) {
                throw refused;
            }
            // The batch may have a group of a creator that is over its share.
            createAll(new TreeSet<>(missing));
        } finally {
            pending.removeAll(batch);
        }
    }

    private void createAll(Set<String> names) {
        groups.createAll(names);
        if (!isLogWritable.getAsBoolean()) {
            return;
        }
        Map<String, Integer> retries = new TreeMap<>();
        for (String name : names) {
            GroupConfig group = groups.find(name);
            if (group != null) {
                retries.put(Names.RETRY + name, group.retryQueueNums());
            }
        }
        topics.createForRetries(retries);
    }

    @Override
    public boolean isAllowed(String group) {
        if (groups.find(group) != null) {
            return true;
        }
        if (groups.mayCreate(group)) {
            groups.checkCreatable(group);
            return true;
        }
        return false;
    }
}
