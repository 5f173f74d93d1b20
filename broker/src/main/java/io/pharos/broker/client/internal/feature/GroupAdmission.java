package io.pharos.broker.client.internal.feature;

import io.pharos.broker.client.HeartbeatGroups;
import io.pharos.broker.group.Groups;
import io.pharos.broker.send.HostShares;
import io.pharos.broker.topic.Topics;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.Membership;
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
 * Lets consumers into groups, and creates those that are new, each with the topic of its retries. What many consumers want
 * while the disk is busy is created together. Thread-safe. Source: the original's {@code ClientManageProcessor}.
 */
public final class GroupAdmission implements HeartbeatGroups {

    /** Groups that the clients of one host may have created: a tenth of what there may be. */
    private static final int MOST_OF_A_HOST = 25_000;

    private final Groups groups;
    private final Topics topics;
    private final Executor creating;
    private final BooleanSupplier isMaster;
    private final Supplier<CompletionStage<@Nullable Void>> registered;

    /** Groups that somebody waits for. */
    private final Set<String> wanted = ConcurrentHashMap.newKeySet();

    private final HostShares shares = new HostShares("groups", MOST_OF_A_HOST, "mqadmin updateSubGroup");

    /**
     * Asks the tables each time.
     *
     * @param creating creates groups, which waits for the disk
     * @param registered completes when the name servers have all topics: a consumer queries its retry route next
     */
    public GroupAdmission(
            Groups groups, Topics topics, Executor creating, Supplier<CompletionStage<@Nullable Void>> registered) {
        this(groups, topics, creating, registered, () -> true);
    }

    GroupAdmission(
            Groups groups,
            Topics topics,
            Executor creating,
            Supplier<CompletionStage<@Nullable Void>> registered,
            BooleanSupplier isMaster) {
        this.isMaster = isMaster;
        this.registered = registered;
        this.groups = groups;
        this.topics = topics;
        this.creating = creating;
    }

    private boolean isSettled(String group) {
        return groups.find(group) != null && topics.find(Names.RETRY + group) != null;
    }

    @Override
    public CompletionStage<?> create(Collection<Membership> consumers, String host) {
        // A pop consumer may never reach the master, so what a slave created for it would exist only there.
        List<String> missing = consumers.stream()
                .filter(consumer -> !"CONSUME_POP".equals(consumer.consumeType()) || isMaster.getAsBoolean())
                .map(Membership::group)
                .filter(group -> !isSettled(group))
                .toList();
        if (missing.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        List<String> counted = want(missing, host);
        try {
            return CompletableFuture.runAsync(() -> create(missing), creating)
                    .whenComplete((created, failure) -> {
                        if (failure != null) {
                            shares.giveBack(host, counted.size());
                        }
                    })
                    .thenCompose(created -> registered.get());
        } catch (RejectedExecutionException full) {
            counted.forEach(wanted::remove);
            shares.giveBack(host, counted.size());
            throw full;
        }
    }

    /** Counts those that nobody waits for yet: a group is one, however many consumers come with it. */
    private List<String> want(List<String> missing, String host) {
        List<String> fresh =
                missing.stream().filter(group -> !wanted.contains(group)).toList();
        shares.take(host, fresh.size());
        List<String> counted = fresh.stream().filter(wanted::add).toList();
        shares.giveBack(host, fresh.size() - counted.size());
        return counted;
    }

    /** Whoever waits behind another one finds that its groups were created with those of the other. */
    private synchronized void create(List<String> missing) {
        Set<String> together = new TreeSet<>(missing);
        together.addAll(wanted);
        try {
            if (!together.stream().allMatch(this::isSettled)) {
                createAll(together);
            }
        } finally {
            wanted.removeAll(together);
        }
    }

    private void createAll(Set<String> names) {
        groups.createAll(names);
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
