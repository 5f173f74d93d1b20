package io.pharos.broker.consume.pop;

import static io.pharos.protocol.internal.keys.PopMode.SILENCE;

import io.pharos.base.Clock;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.pop.NamedPop;
import io.pharos.protocol.route.Names;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives each client of a group with {@code pop.broadcast} an instance, which has cursors and leases as a group has, and ends
 * it when the client is gone. It runs on the master. Thread-safe.
 *
 * <p>A client may receive the second before its subscription, and for three minutes after a break, everything since
 * then. Apache's remoting consumers do not say when they have subscribed. One that a broker first sees within two
 * minutes of its restart therefore receives everything since that restart, even if it is new.
 *
 * <p>The time of subscription is kept for 2,000 disconnected clients. A forgotten one that had not popped yet starts at
 * its reconnection.
 */
final class Broadcasts {
    private static final Logger LOG = LoggerFactory.getLogger(Broadcasts.class);
    static final int MAX_INSTANCES = 10_000;

    /** A client that finds this broker late, or returns after its instance has ended, goes back at most so far. */
    private static final long MAX_AGE_MILLIS = Duration.ofMinutes(10).toMillis();

    /** A request may have been on its way for so long, which the age in it does not count. */
    private static final long TRANSIT_MILLIS = 1_000;

    /** For so long after the first client, further ones also receive what the group was owed. */
    private static final long BACKLOG_NANOS = Duration.ofMinutes(1).toNanos();

    /** A gRPC client tries to reconnect at least every 144 s, and refreshes its routes every 30 s. */
    private static final long RECONNECT_MILLIS = Duration.ofMinutes(3).toMillis();

    private final PopContext context;
    private final MessageStore store;
    private final Instances instances;
    private final Clock clock;
    private final Consumer<GroupTopic> wakeUp;
    private final AtomicInteger lastNumber;
    private final Map<Client, CompletableFuture<Integer>> joining = new ConcurrentHashMap<>();
    private final Map<Integer, Long> heardNanos = new ConcurrentHashMap<>();

    /** For the instances that this master has added: a client that has subscribed before this time has missed messages. */
    private final Map<Integer, Joined> joined = new ConcurrentHashMap<>();

    private final Map<GroupQueue, Backlog> backlogs = new ConcurrentHashMap<>();
    private final Set<PopChange.SeekAll> resets = ConcurrentHashMap.newKeySet();

    /** The targets of pending resets to which the instances have been moved. */
    private final Map<GroupQueue, Long> appliedResets = new ConcurrentHashMap<>();

    private final AtomicBoolean sweeping = new AtomicBoolean();

    private record Client(GroupTopic subscription, String id) {}

    private record Joined(long atNanos, long coveredNanos) {}

    private record Backlog(long offset, long sinceNanos) {}

    /** {@code wakeUp} gets each instance whose cursors were moved. */
    Broadcasts(PopContext context, MessageStore store, Consumer<GroupTopic> wakeUp) {
        this.context = context;
        this.store = store;
        this.wakeUp = wakeUp;
        instances = context.state().instances();
        clock = context.setup().clock();
        // A receipt of an instance that has ended must not fit a later one.
        lastNumber = new AtomicInteger(new SplittableRandom(clock.monotonicNanos()).nextInt());
    }

    boolean isBroadcast(String group) {
        return PopMode.of(context.rules().settingsOf(group)).broadcast();
    }

    /** Completes with the number of a client's instance, which is added if necessary. */
    CompletableFuture<Integer> instanceOf(GroupTopic key, @Nullable PopClient client) {
        if (client == null || client.id().isEmpty() || !key.equals(key.subscription())) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "group[" + key.group() + "] has " + PopMode.BROADCAST + "=true, but this pop does not tell who its"
                            + " client is; connect without Apache RocketMQ's proxy");
        }
        long nowNanos = clock.monotonicNanos();
        long ageMillis = Math.min(client.subscribedMillisAgo(), MAX_AGE_MILLIS);
        Integer known = instances.find(key, client.id());
        if (known != null && !hasStartedLate(known, nowNanos - TimeUnit.MILLISECONDS.toNanos(ageMillis))) {
            heard(known);
            return CompletableFuture.completedFuture(known);
        }
        Client name = new Client(key, client.id());
        CompletableFuture<Integer> result = joining.computeIfAbsent(
                name,
                same -> CompletableFuture.completedFuture(name)
                        .thenComposeAsync(
                                unchanged -> join(name, known, nowNanos, ageMillis),
                                context.setup().disk()));
        return result.whenComplete((number, failure) -> joining.remove(name, result));
    }

    /** Behind a balancer, the first request may come through a broker that does not know when its client has subscribed. */
    private boolean hasStartedLate(int number, long subscribedNanos) {
        Joined start = joined.get(number);
        return start != null && subscribedNanos - start.coveredNanos < 0;
    }

    /** A client has shown that it is running. */
    void heard(int number) {
        if (number != GroupQueue.SHARED && instances.contains(number)) {
            heardNanos.put(number, clock.monotonicNanos());
        }
    }

    private CompletableFuture<Integer> join(Client client, @Nullable Integer known, long askedNanos, long ageMillis) {
        GroupTopic key = client.subscription;
        List<GroupQueue> queues = context.rules().queues(key.group(), key.topic(), -1);
        if (known == null) {
            requireRoom(key, queues.size());
        }
        context.rules().requireLevel();
        int number = known == null ? newNumber() : known;
        // With an age of 0, the client waits for the response before it counts as subscribed.
        long coveredNanos = askedNanos
                - TimeUnit.MILLISECONDS.toNanos(ageMillis == 0 ? NamedPop.JOIN_MILLIS : ageMillis + TRANSIT_MILLIS);
        long sinceMillis = ageMillis == 0
                ? Long.MAX_VALUE
                : clock.wallMillis() - TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - coveredNanos);
        // A loss may have taken this client's instance, and Apache's clients do not say since when they have
        // subscribed.
        long lossMillis = context.offsets().firstLossSince(clock.wallMillis() - RECONNECT_MILLIS);
        if (known == null && lossMillis != Long.MAX_VALUE) {
            sinceMillis = Math.min(sinceMillis, lossMillis - TRANSIT_MILLIS);
        }
        List<PopChange.Seek> starts = new ArrayList<>();
        for (GroupQueue queue : queues) {
            long start = startOf(queue, sinceMillis);
            PopQueue present = context.state().find(queue.withInstance(number));
            if (present == null || start < present.position().consumed()) {
                starts.add(new PopChange.Seek(queue.withInstance(number), start));
            }
        }
        return context.offsets()
                .admit(key.group(), known == null ? queues.size() : 0, () -> {
                    joined.put(number, new Joined(askedNanos, coveredNanos));
                    return context.log().commit(new PopChange.Join(key.withInstance(number), client.id, starts));
                })
                .thenApply(applied -> {
                    int given = Objects.requireNonNullElse(instances.find(key, client.id), number);
                    heard(given);
                    context.offsets().publish();
                    wakeUp.accept(key.withInstance(given));
                    return given;
                });
    }

    private void requireRoom(GroupTopic key, int queues) {
        if (instances.numbersOf(key).size() >= MAX_INSTANCES) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "group[" + key.group() + "] broadcasts to " + MAX_INSTANCES + " clients, which is its limit; use a"
                            + " further group, or wait " + SILENCE.toMinutes()
                            + " minutes for stopped clients to leave");
        }
        context.offsets().requireRoomFor(key.group(), queues);
    }

    private int newNumber() {
        int number;
        do {
            number = lastNumber.incrementAndGet() & Integer.MAX_VALUE;
        } while (NamedPop.instanceOf(number) == GroupQueue.SHARED || instances.contains(number));
        return number;
    }

    /** New clients take over what the group was owed before its broadcast, and the resets and resent dead letters that no client has received. */
    private long startOf(GroupQueue queue, long sinceMillis) {
        Map<String, Integer> clients = instances.of(queue.groupTopic());
        long reset = context.offsets().reset(queue);
        if (reset >= 0 && (clients == null || clients.isEmpty())) {
            appliedResets.put(queue, reset);
        }
        long owed = clients == null ? context.offsets().committed(queue) : reset;
        if (owed >= 0) {
            backlogs.put(queue, new Backlog(owed, clock.monotonicNanos()));
        } else if (clients == null) {
            backlogs.remove(queue);
        }
        try {
            long end = store.maxOffset(queue.topic(), queue.queueId());
            if (queue.topic().startsWith(Names.RETRY)) {
                long undelivered = Math.max(context.offsets().start(queue), furthestCursor(queue));
                if (undelivered < end) {
                    backlogs.putIfAbsent(queue, new Backlog(undelivered, clock.monotonicNanos()));
                }
            }
            Backlog backlog = backlogs.get(queue);
            if (backlog != null) {
                return Math.min(backlog.offset, end);
            }
            return sinceMillis == Long.MAX_VALUE
                    ? end
                    : store.offsetByTime(queue.topic(), queue.queueId(), sinceMillis, true);
        } catch (IOException failure) {
            throw PopService.unreadable(failure);
        }
    }

    /** -1 if no instance has a cursor in the queue. */
    private long furthestCursor(GroupQueue queue) {
        return instances.numbersOf(queue.groupTopic()).stream()
                .flatMap(number -> Stream.ofNullable(context.state().find(queue.withInstance(number))))
                .mapToLong(state -> state.position().cursor())
                .max()
                .orElse(-1);
    }

    /** A reset stays pending until a client has read from its target, because the known clients may all have stopped. */
    private void advanceReset(GroupQueue queue) throws IOException {
        Long target = appliedResets.get(queue);
        if (target == null || target != context.offsets().reset(queue)) {
            followReset(queue);
        } else if (furthestCursor(queue) > target || target >= store.maxOffset(queue.topic(), queue.queueId())) {
            context.offsets().followed(queue, target);
            appliedResets.remove(queue, target);
        }
    }

    /** Moves all instances of a group to the targets of its resets in a topic. */
    void followResets(GroupTopic key) {
        for (int number : instances.numbersOf(key).stream().limit(1).toList()) {
            context.state().of(key.withInstance(number)).keySet().forEach(queueId -> followReset(key.queue(queueId)));
        }
    }

    private void followReset(GroupQueue queue) {
        PopChange.SeekAll change =
                new PopChange.SeekAll(queue, context.offsets().reset(queue));
        GroupTopic key = queue.groupTopic().subscription();
        if (change.offset() >= 0 && !instances.numbersOf(key).isEmpty() && resets.add(change)) {
            appliedResets.remove(queue);
            backlogs.remove(queue);
            CompletableFuture<?> unused = context.log()
                    .commit(change)
                    .thenAccept(applied -> {
                        if (applied) {
                            appliedResets.put(queue, change.offset());
                            instances.numbersOf(key).forEach(number -> wakeUp.accept(key.withInstance(number)));
                        }
                    })
                    .whenComplete((done, failure) -> resets.remove(change));
        }
    }

    /** Ends the instances of silent clients, and keeps the groups' offsets current. Does not block. */
    void sweep() {
        long nowNanos = clock.monotonicNanos();
        heardNanos.keySet().removeIf(number -> !instances.contains(number));
        joined.values().removeIf(start -> nowNanos - start.atNanos > SILENCE.toNanos());
        backlogs.values().removeIf(backlog -> nowNanos - backlog.sinceNanos > BACKLOG_NANOS);
        appliedResets.keySet().removeIf(queue -> context.offsets().reset(queue) < 0);
        if (!instances.subscriptions().isEmpty() && sweeping.compareAndSet(false, true)) {
            CompletableFuture<?> unused = CompletableFuture.completedFuture(instances.subscriptions())
                    .thenAcceptAsync(
                            all -> all.forEach(this::sweep), context.setup().disk())
                    .whenComplete((done, failure) -> sweeping.set(false));
        }
    }

    private void sweep(GroupTopic key) {
        if (!isBroadcast(key.group())) {
            CompletableFuture<?> unused = context.log().commit(new PopChange.Leave(key, ""));
            return;
        }
        Objects.requireNonNullElse(instances.of(key), Map.<String, Integer>of()).forEach((clientId, number) -> {
            if (isGone(key.withInstance(number))) {
                CompletableFuture<?> unused = context.log().commit(new PopChange.Leave(key, clientId));
            }
        });
        try {
            for (GroupQueue queue : context.rules().queues(key.group(), key.topic(), -1)) {
                advanceReset(queue);
                context.offsets().publishBroadcast(queue);
            }
        } catch (IOException | UncheckedIOException | RequestFailed failure) {
            LOG.debug("offsets of a broadcast not updated group=[{}] topic=[{}]", key.group(), key.topic(), failure);
        }
    }

    /** A client that works on a message need not be heard of until its invisible time ends. */
    private boolean isGone(GroupTopic instance) {
        long nowNanos = clock.monotonicNanos();
        long silentNanos = nowNanos - heardNanos.computeIfAbsent(instance.instance(), number -> nowNanos);
        return silentNanos > SILENCE.toNanos()
                && context.state().of(instance).values().stream()
                        .allMatch(queue -> queue.lowestLease(clock.wallMillis()).isEmpty());
    }

    /** The mastership has ended. Clients get their whole time again from the next master. */
    void clear() {
        heardNanos.clear();
        joined.clear();
        backlogs.clear();
        appliedResets.clear();
    }
}
