package io.pharos.broker.consume.lite;

import io.pharos.broker.core.memory.OwnerCounts;
import io.pharos.broker.core.memory.Owners;
import io.pharos.broker.core.memory.TableLimit;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.lite.LiteSubscription;
import io.pharos.protocol.internal.lite.LiteTopics;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Changes subscriptions on a master, and removes those of unresponsive clients. Runs on the loop. */
final class LiteSubscriptions {
    private static final int NAMES_PER_CHANGE = 200;

    /** The gRPC SDKs renew their subscriptions every 30 seconds. */
    private static final long MAX_SILENCE_MILLIS = 45_000;

    private final LiteContext context;

    /** When each client with subscriptions last popped or subscribed. */
    private final Map<LiteChange.Client, Long> heardNanos = new HashMap<>();

    /** When clients lost names to others, until their next renewal or the timeout of a subscription. */
    private final Map<LiteChange.Client, Map<String, Long>> evictions = new HashMap<>();

    /** Subscriptions on their way through the log. */
    private final AtomicInteger unconfirmed = new AtomicInteger();

    private final OwnerCounts unconfirmedByGroup = new OwnerCounts();
    private final TableLimit limit;

    LiteSubscriptions(LiteContext context) {
        this.context = context;
        limit = context.memory()
                .report(new TableLimit(
                        new TableLimit.Description(
                                "lite_subscriptions",
                                "lite subscriptions",
                                "remove unused ones, or raise maxLiteSubscriptionCount"),
                        () -> context.rules().limits().subscriptions(),
                        () -> context.state().totals().subscriptions() + unconfirmed.get(),
                        "group",
                        Owners.of(this::groups, this::countOf)));
    }

    private List<String> groups() {
        synchronized (context.state()) {
            return context.state().parents().values().stream()
                    .flatMap(parent -> parent.groups.keySet().stream())
                    .toList();
        }
    }

    private long countOf(String group) {
        synchronized (context.state()) {
            return unconfirmedByGroup.usedBy(group)
                    + context.state().parents().values().stream()
                            .flatMap(parent -> Stream.ofNullable(parent.groups.get(group)))
                            .mapToLong(cursors -> cursors.subscribers.size())
                            .sum();
        }
    }

    void heard(LiteChange.Client client) {
        heardNanos.replace(client, context.clock().monotonicNanos());
    }

    /** Completes with the names of a COMPLETE_ADD that the client has lost to another one. */
    CompletableFuture<List<String>> change(LiteSubscription request, LiteGroup settings) {
        LiteChange.Client client = new LiteChange.Client(request.group(), request.topic(), request.clientId());
        heard(client);
        List<LiteChange> changes = new ArrayList<>();
        List<String> lost = new ArrayList<>();
        synchronized (context.state()) {
            Parent parent = context.state().view(client.topic());
            Subscribers subscribers = parent.view(client.group()).subscribers;
            Set<String> own = subscribers.namesOf(client.id());
            Set<String> named = settings.wildcard() ? Set.of() : new LinkedHashSet<>(request.names());
            List<String> added = without(named, own);
            switch (request.action()) {
                case PARTIAL_ADD -> {
                    checkCapacity(client, own.size() + added.size(), added.size(), settings);
                    added.forEach(name -> seek(parent, client.group(), name, request.start(), changes));
                    subscribe(client, added, claimOf(settings, changes.isEmpty()), settings, changes);
                }
                case PARTIAL_REMOVE ->
                    unsubscribe(
                            client,
                            named.stream().filter(own::contains).toList(),
                            settings.resetOnUnsubscribe(),
                            changes);
                case COMPLETE_ADD -> {
                    Map<String, Long> evictedFrom = evictions.getOrDefault(client, Map.of());
                    List<String> contested = added.stream()
                            .filter(name -> settings.exclusive()
                                    && (evictedFrom.containsKey(name)
                                            || !subscribers.clientsOf(name).isEmpty()))
                            .toList();
                    List<String> abandoned = arbitrate(client, contested, subscribers, lost);
                    added.removeAll(Set.copyOf(contested));
                    List<String> removed = without(own, named);
                    int more = added.size() + abandoned.size() - removed.size();
                    checkCapacity(client, own.size() + more, more, settings);
                    unsubscribe(client, removed, false, changes);
                    subscribe(
                            client,
                            added,
                            settings.exclusive() ? LiteChange.Claim.YIELD : LiteChange.Claim.SHARE,
                            settings,
                            changes);
                    subscribe(client, abandoned, claimOf(settings, true), settings, changes);
                }
                case COMPLETE_REMOVE -> unsubscribe(client, own, false, changes);
            }
        }
        return commit(client, changes, settings).thenApply(done -> lost);
    }

    /**
     * Decides on the names of a client's periodic renewal that another client holds exclusively. Unless this broker has
     * evicted the client, it has missed a subscription that may be the newer one. The client then keeps the name, and
     * gets it here when the holder learns of its eviction from another broker, or stays unresponsive. An eviction also
     * stands if the new holder has unsubscribed since.
     *
     * @param lost receives the names that the client must give up
     * @return the names whose holders are unresponsive
     */
    private List<String> arbitrate(
            LiteChange.Client client, List<String> contested, Subscribers subscribers, List<String> lost) {
        Map<String, Long> evictedFrom = Objects.requireNonNullElse(evictions.remove(client), Map.of());
        List<String> abandoned = new ArrayList<>();
        for (String name : contested) {
            if (!subscribers.clientsOf(name).isEmpty()
                    && subscribers.clientsOf(name).stream()
                            .map(holder -> new LiteChange.Client(client.group(), client.topic(), holder))
                            .allMatch(holder -> silentMillis(holder) > MAX_SILENCE_MILLIS)) {
                abandoned.add(name);
            } else if (evictedFrom.containsKey(name)) {
                lost.add(name);
            }
        }
        return abandoned;
    }

    void evicted(LiteChange.Client client, String name) {
        evictions
                .computeIfAbsent(client, first -> new HashMap<>())
                .put(name, context.clock().monotonicNanos());
    }

    /** An offset option overrides the reset of an eviction. */
    private static LiteChange.Claim claimOf(LiteGroup settings, boolean mayReset) {
        if (!settings.exclusive()) {
            return LiteChange.Claim.SHARE;
        }
        return mayReset && settings.resetOnEviction() ? LiteChange.Claim.EVICT_AND_RESET : LiteChange.Claim.EVICT;
    }

    private void checkCapacity(LiteChange.Client client, int total, int more, LiteGroup settings) {
        if (more <= 0) {
            return;
        }
        if (total > settings.quota()) {
            throw overQuota(client, settings);
        }
        limit.require(client.group(), more, LiteTopics.TOO_MANY_SUBSCRIPTIONS);
        context.memory()
                .require(
                        (long) (unconfirmed.get() + more) * LiteState.RETAINED_PER_SUBSCRIPTION,
                        LiteTopics.TOO_MANY_SUBSCRIPTIONS,
                        "the lite subscription was not added");
    }

    private static RequestFailed overQuota(LiteChange.Client client, LiteGroup settings) {
        return new RequestFailed(
                LiteTopics.TOO_MANY_SUBSCRIPTIONS,
                "a client of group[" + client.group() + "] may subscribe to " + settings.quota()
                        + " lite topics; remove unused ones, or raise the group's " + LiteGroup.QUOTA);
    }

    private static List<String> without(Set<String> names, Set<String> others) {
        return names.stream().filter(name -> !others.contains(name)).collect(Collectors.toCollection(ArrayList::new));
    }

    private static Stream<List<String>> parts(List<String> names) {
        return IntStream.iterate(0, from -> from < names.size(), from -> from + NAMES_PER_CHANGE)
                .mapToObj(from -> names.subList(from, Math.min(names.size(), from + NAMES_PER_CHANGE)));
    }

    private static void subscribe(
            LiteChange.Client client,
            List<String> names,
            LiteChange.Claim claim,
            LiteGroup settings,
            List<LiteChange> changes) {
        parts(names).forEach(part -> changes.add(new LiteChange.Subscribe(client, part, claim, settings.quota())));
    }

    private static void unsubscribe(
            LiteChange.Client client, Collection<String> names, boolean reset, List<LiteChange> changes) {
        parts(List.copyOf(names)).forEach(part -> changes.add(new LiteChange.Unsubscribe(client, part, reset)));
    }

    /** Seeks before the subscription, so that no pop sees it without the seek. */
    private static void seek(
            Parent parent,
            String group,
            String name,
            LiteSubscription.@Nullable Start start,
            List<LiteChange> changes) {
        int id = parent.names.find(name);
        long offset = start == null || id == NameTable.NONE ? -1 : offsetOf(parent, parent.view(group), id, start);
        if (offset >= 0) {
            changes.add(new LiteChange.Seek(
                    new LiteChange.Key(group, parent.topic, name), parent.names.generation(id), offset));
        }
    }

    /** Negative if the cursor stays. As in Apache RocketMQ, TAIL_N counts back from the group's offset if it has one. */
    static long offsetOf(Parent parent, GroupCursors group, int id, LiteSubscription.Start start) {
        long end = parent.names.end(id);
        try {
            return switch (start.type()) {
                case POLICY ->
                    start.value() == LiteSubscription.Start.LAST
                            ? -1
                            : start.value() == LiteSubscription.Start.MIN ? 0 : end;
                case OFFSET -> Math.min(start.value(), end);
                case TAIL_N -> Math.max(0, (group.hasCursor(id) ? group.committed(id) : end) - start.value());
                case TIMESTAMP -> parent.index().offsetAt(parent.names.tail(id), end, start.value());
            };
        } catch (IOException failure) {
            throw LiteContext.unreadable(failure);
        }
    }

    private CompletableFuture<Void> commit(LiteChange.Client client, List<LiteChange> changes, LiteGroup settings) {
        int added = changes.stream()
                .mapToInt(change -> change instanceof LiteChange.Subscribe subscribe
                        ? subscribe.names().size()
                        : 0)
                .sum();
        unconfirmed.addAndGet(added);
        unconfirmedByGroup.add(client.group(), added);
        CompletableFuture<?>[] results = changes.stream()
                .map(change -> context.log().add(change).thenAccept(applied -> {
                    if (!applied && change instanceof LiteChange.Subscribe) {
                        throw overQuota(client, settings);
                    }
                }))
                .toArray(CompletableFuture<?>[]::new);
        context.log().flush();
        return CompletableFuture.allOf(results).whenComplete((done, failure) -> {
            unconfirmed.addAndGet(-added);
            unconfirmedByGroup.add(client.group(), -added);
        });
    }

    /** Removes the subscriptions of clients that have been unresponsive for too long. */
    void expire() {
        long now = context.clock().monotonicNanos();
        long timeout = TimeUnit.MILLISECONDS.toNanos(context.rules().limits().subscriptionTimeoutMillis());
        evictions.values().forEach(names -> names.values().removeIf(nanos -> now - nanos > timeout));
        evictions.values().removeIf(Map::isEmpty);
        Map<LiteChange.Client, Long> before = new HashMap<>(heardNanos);
        heardNanos.clear();
        List<LiteChange> changes = new ArrayList<>();
        synchronized (context.state()) {
            context.state()
                    .parents()
                    .forEach((topic, parent) -> parent.groups.forEach((group, cursors) -> {
                        for (String id : cursors.subscribers.clients()) {
                            LiteChange.Client client = new LiteChange.Client(group, topic, id);
                            long heard = before.getOrDefault(client, now);
                            heardNanos.put(client, heard);
                            if (now - heard > timeout) {
                                unsubscribe(client, cursors.subscribers.namesOf(id), false, changes);
                            }
                        }
                    }));
        }
        for (LiteChange change : changes) {
            // One that fails is repeated by the next check.
            CompletableFuture<Boolean> unused = context.log().commit(change);
        }
    }

    /** Milliseconds since a client's last request; -1 if that is not known. */
    long silentMillis(LiteChange.Client client) {
        Long heard = heardNanos.get(client);
        return heard == null
                ? -1
                : TimeUnit.NANOSECONDS.toMillis(context.clock().monotonicNanos() - heard);
    }

    /** A new master gives every client the whole timeout. */
    void reset() {
        heardNanos.clear();
        evictions.clear();
    }
}
