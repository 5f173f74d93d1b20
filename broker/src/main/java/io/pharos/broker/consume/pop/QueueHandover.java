package io.pharos.broker.consume.pop;

import io.pharos.base.Clock;
import io.pharos.broker.client.session.PullOwners;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.state.position.CommitResult;
import io.pharos.broker.state.position.QueueCaller;
import io.pharos.broker.state.position.QueueHandoverRule;
import io.pharos.broker.state.position.Redirect;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.group.GetQueueHolders;
import io.pharos.protocol.internal.group.GetQueueHolders.Held;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.pop.GetPopConsumers;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.frontend.internal.VerifiedConnection;
import io.pharos.store.QueueName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongPredicate;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a group read each queue by pull or by pop, never by both at once. The way that reads a queue keeps it for as long as
 * its consumers run, so a newcomer cannot stop a group. Nothing is stored. Thread-safe.
 *
 * <p>Any pop gets the queues while an application that pulls restarts. Its new instances therefore have priority over pops that
 * began before them. A deliberate change to pop starts no such instance.
 *
 * <p>Pops take over at the consumer offset. They finish messages out of order, so pulls take over with the pop state: they skip
 * what pops have finished, and their commits finish the rest, until they have passed the cursor.
 *
 * <p>A poll is counted before it looks for pullers, and a puller is added before it looks for polls, so one of them sees the other.
 *
 * <p>Rare cases:
 *
 * <ul>
 *   <li>A group with keys pops no retries while pulls hold a queue of their topic.
 *   <li>gRPC consumers get no share when pull consumers divide the queues. Apache's push consumers in pop mode do, and
 *       wait 12 s for it. After a restart, a queue waits 6 s for the member that pulled it, and after a failover for
 *       its lock's holder. Without a lock, pops may come first, and repeat uncommitted messages. Without a master, a
 *       slave serves pulls at their own offsets, so a consumer that has waited repeats messages.
 *   <li>A pull consumer that has waited gets the retries of the pops without further delay. Pulls without a membership
 *       neither wait nor make pops wait.
 * </ul>
 */
public final class QueueHandover implements QueueHandoverRule {
    private static final Logger LOG = LoggerFactory.getLogger(QueueHandover.class);

    private final PopState state;
    private final PopOffsets offsets;
    private final PopRules rules;
    private final Clock clock;
    private final LogLimiter logLimiter;
    private final MemoryAccount memory;
    private final ObjLongConsumer<GroupQueue> finisher;
    private final Poppers poppers;

    /** The lock of each list guards its pullers. */
    private final Map<GroupQueue, List<Puller>> queues = new ConcurrentHashMap<>();

    private final AtomicInteger size = new AtomicInteger();

    /** A slave does not move its pop state when a consumer rewinds. */
    private volatile boolean isMaster;

    /** {@code finisher} ends the popped messages of a queue before an offset. */
    QueueHandover(
            PopState state,
            PopOffsets offsets,
            PopRules rules,
            Clock clock,
            MemoryAccount memory,
            ObjLongConsumer<GroupQueue> finisher) {
        this.state = state;
        this.offsets = offsets;
        this.rules = rules;
        this.finisher = finisher;
        this.clock = clock;
        logLimiter = new LogLimiter(clock, "handovers", Duration.ofSeconds(10), 20);
        poppers = new Poppers(clock, () -> memory.hasRoomFor(1));
        this.memory = memory.countBy(this::size);
    }

    /** The number of pullers and poppers that it remembers. */
    long size() {
        return (long) size.get() + poppers.size();
    }

    /** The broker has become the master. The holders of its leases may still be working. */
    void lead() {
        isMaster = true;
        state.forEach((queue, popped) -> {
            if (popped.leaseCount() > 0 && queue.instance() == GroupQueue.SHARED) {
                poppers.inherit(queue.groupTopic());
            }
        });
    }

    void follow() {
        isMaster = false;
    }

    /** A consumer has changed an invisible time. */
    void renewed(GroupQueue queue) {
        poppers.renewed(queue.groupTopic());
    }

    /** A consumer has acknowledged a message. */
    void acknowledged(GroupQueue queue) {
        poppers.acknowledged(queue.groupTopic());
    }

    /** Must be called before a poll is served. {@code all} are the queues of its topic. See {@link Poppers#polling}. */
    CompletableFuture<Popped> polling(GroupTopic key, Poll poll, List<GroupQueue> all) {
        CompletableFuture<Popped> result = poppers.polling(key, poll, hasKeys(key.group()));
        long connectionId = poll.consumer().id();
        if (!queues.isEmpty() && owners().isMember(key.group(), connectionId)) {
            all.forEach(queue -> changedToPop(queue, connectionId));
        }
        return result;
    }

    /** After {@code mqadmin setConsumeMode}, a member drops its queues and pops over the same connection. */
    private void changedToPop(GroupQueue queue, long connectionId) {
        Entry entry = find(queue, connectionId);
        if (entry != null) {
            synchronized (entry.all) {
                entry.puller.changedToPop(clock.monotonicNanos());
            }
        }
    }

    /** The queues that a poll may read, of which those of its topic come first. It is the same list if pulls have none of them. */
    List<GroupQueue> withoutPulled(List<GroupQueue> all) {
        List<GroupQueue> free = all;
        for (int i = 0; i < all.size(); i++) {
            if (isPulled(all.get(i))) {
                free = free.size() < all.size() ? free : new ArrayList<>(all.subList(0, i));
            } else if (free.size() < all.size()) {
                free.add(all.get(i));
            }
        }
        if (free.size() < all.size() && hasKeys(all.get(0).group())) {
            // The key of a retry may have an unfinished message in a pulled queue.
            free.removeIf(queue -> !queue.topic().equals(all.get(0).topic()));
        }
        return free;
    }

    private boolean hasKeys(String group) {
        return PopMode.of(rules.settingsOf(group)).hasKeys();
    }

    /** Takes the queue from the pullers whose claims have lapsed, so that none of them can resume beside the pop. */
    private boolean isPulled(GroupQueue queue) {
        List<Puller> pullers = queues.get(queue);
        if (pullers == null) {
            return isReserved(queue);
        }
        long nowNanos = clock.monotonicNanos();
        synchronized (pullers) {
            for (Puller puller : pullers) {
                if (puller.claims(queue, owners(), nowNanos)) {
                    report(puller, queue, "pops wait until a pull consumer leaves the queue");
                    return true;
                }
            }
            pullers.forEach(Puller::loseQueue);
            for (Puller puller : pullers) {
                // Polls are served one at a time, so the messages of all earlier ones are reserved by now.
                if (puller.waits(queue, owners(), nowNanos) && hasPriority(queue, puller) && isIdle(queue)) {
                    puller.takeQueue();
                    return true;
                }
            }
        }
        return isReserved(queue);
    }

    /** Whether a consumer shows that the application still pulls. A group with keys is meant to pop. */
    private boolean hasPriority(GroupQueue queue, Puller puller) {
        return puller.isWorkingApplication()
                && owners().subscribedMillis(queue.group(), puller.connection.id()).stream()
                        .anyMatch(millis -> poppers.beganBetweenPullsAnd(queue.groupTopic(), millis))
                && !hasKeys(queue.group());
    }

    private boolean isIdle(GroupQueue queue) {
        PopQueue popped = state.find(queue);
        return popped == null || popped.isIdle(clock.wallMillis());
    }

    private PullOwners owners() {
        return rules.pullOwners();
    }

    private boolean isReserved(GroupQueue queue) {
        return owners().isReserved(queue.group(), new QueueName(queue.topic(), queue.queueId()));
    }

    private static GroupQueue queueOf(QueueCaller caller) {
        return new GroupQueue(caller.group(), caller.topic(), caller.queueId());
    }

    private static boolean sharesQueues(QueueCaller caller) {
        return caller.kind() != QueueCaller.Kind.TOOL && caller.kind() != QueueCaller.Kind.BROADCAST;
    }

    /** Any other pull may only look, unless its connection has committed in the queue. */
    private boolean isOfConsumer(PullMessage pull, QueueCaller caller) {
        if (caller.clientId() != null) {
            return caller.client() != QueueCaller.Client.APPLICATION;
        }
        return pull.has(PullMessage.COMMIT)
                || (caller.kind() == QueueCaller.Kind.LITE_PULL && owners().isReconnecting(caller.group()));
    }

    /** A puller with the list whose lock guards it. */
    private record Entry(GroupQueue queue, List<Puller> all, Puller puller) {}

    private @Nullable Entry find(QueueCaller caller) {
        return sharesQueues(caller) ? find(queueOf(caller), caller.connection().id()) : null;
    }

    private @Nullable Entry find(GroupQueue queue, long connectionId) {
        List<Puller> all = queues.get(queue);
        if (all != null) {
            synchronized (all) {
                for (Puller puller : all) {
                    if (puller.connection.id() == connectionId) {
                        return new Entry(queue, all, puller);
                    }
                }
            }
        }
        return null;
    }

    /** Null if the broker is short of memory. The consumer is then served as if it only looked. */
    private @Nullable Entry add(QueueCaller caller) {
        if (!sharesQueues(caller) || !memory.hasRoomFor(1) || !rules.hasGroup(caller.group())) {
            return null;
        }
        GroupQueue queue = queueOf(caller);
        Puller puller =
                new Puller(caller.connection(), owners().isReconnecting(caller.group()), clock.monotonicNanos());
        List<Puller> all = queues.compute(queue, (same, known) -> {
            List<Puller> pullers = known == null ? new ArrayList<>(1) : known;
            synchronized (pullers) {
                pullers.add(puller);
            }
            return pullers;
        });
        size.incrementAndGet();
        return new Entry(queue, all, puller);
    }

    @Override
    public boolean admit(PullMessage pull, QueueCaller caller, long holdMillis) {
        Entry known = find(caller);
        Entry entry = known == null && isOfConsumer(pull, caller) ? add(caller) : known;
        if (entry == null) {
            return true;
        }
        // Before its heartbeat, only a lite pull shows that it is not from a push consumer, whose offset may be old.
        boolean maySeek = caller.kind() == QueueCaller.Kind.LITE_PULL
                || (caller.kind() != QueueCaller.Kind.PUSH && (known != null || caller.clientId() != null));
        long offset = pull.queueOffset();
        boolean isBelowGroup = maySeek && offset < offsets.committed(entry.queue);
        synchronized (entry.all) {
            if (caller.clientId() != null && entry.puller.state() != Puller.State.READING) {
                poppers.changedToPull(entry.queue.groupTopic(), popper -> hasChangedToPull(popper, caller));
            }
            boolean isAdmitted = tryTake(entry, caller);
            entry.puller.pulling(offset, isBelowGroup, holdMillis, clock.monotonicNanos());
            return isAdmitted;
        }
    }

    /** After {@code mqadmin setConsumeMode}, all of Apache RocketMQ's remoting members change, but each pulls from only some brokers. */
    private boolean hasChangedToPull(@Nullable Holder popper, QueueCaller puller) {
        if (popper == null) {
            return rules.isSetToPull(puller.group(), puller.topic());
        }
        long connectionId = popper.connection().id();
        return connectionId == puller.connection().id()
                || (popper.kind() == Holder.Kind.PUSH
                        && !(popper.connection() instanceof VerifiedConnection)
                        && rules.isSetToPull(puller.group(), puller.topic())
                        && owners().isMember(puller.group(), connectionId));
    }

    private boolean tryTake(Entry entry, QueueCaller caller) {
        boolean isFree = !isPopped(entry);
        boolean wasReading = entry.puller.isReadingApplication();
        entry.puller.asked(caller, isFree, clock.monotonicNanos());
        if (!isFree) {
            report(entry.puller, entry.queue, "pull consumer waits until pop consumers leave the queue");
        } else if (!wasReading && entry.puller.isReadingApplication()) {
            poppers.pulled(entry.queue.groupTopic());
        }
        return isFree;
    }

    /** Whether a consumer must leave its queue to pops. Call it under the lock of its pullers. */
    private boolean isPopped(Entry entry) {
        GroupQueue queue = entry.queue;
        return (isAskedFor(queue) || (isBeingProcessed(queue) && !mayRepeat(queue, entry.puller)))
                && claimant(queue, entry.all) == null;
    }

    private boolean isAskedFor(GroupQueue queue) {
        return poppers.isPopped(queue) && !isReserved(queue);
    }

    /** Whether a consumer gets the invisible messages of a stray receiver. Neither of them may rely on order. */
    private boolean mayRepeat(GroupQueue queue, Puller puller) {
        PopQueue popped = state.find(queue);
        return hasPriority(queue, puller)
                && puller.isConcurrent(queue, owners())
                && (popped == null || !popped.isPoppedInOrder())
                && poppers.areSilent(queue.groupTopic());
    }

    private @Nullable Puller claimant(GroupQueue queue, List<Puller> pullers) {
        long nowNanos = clock.monotonicNanos();
        synchronized (pullers) {
            return pullers.stream()
                    .filter(puller -> puller.claims(queue, owners(), nowNanos))
                    .findFirst()
                    .orElse(null);
        }
    }

    private boolean isBeingProcessed(GroupQueue queue) {
        PopQueue popped = poppers.mayBeWorking(queue.groupTopic()) ? state.find(queue) : null;
        return popped != null
                && isMaster
                && !offsets.isOutdated(queue, popped)
                && popped.lowestLease(clock.wallMillis()).isPresent();
    }

    private void report(Puller puller, GroupQueue queue, String what) {
        if (puller.tryReport() && logLimiter.allows()) {
            LOG.info(
                    "{} group=[{}] topic=[{}] queue=[{}] pullConsumer=[{}]",
                    what,
                    Quoted.bounded(queue.group()),
                    Quoted.bounded(queue.topic()),
                    queue.queueId(),
                    Quoted.bounded(puller.name()));
        }
    }

    @Override
    public boolean mustWait(QueueCaller caller) {
        Entry entry = find(caller);
        if (entry == null) {
            return false;
        }
        synchronized (entry.all) {
            return isPopped(entry);
        }
    }

    @Override
    public boolean hasLost(QueueCaller caller) {
        Entry entry = find(caller);
        if (entry == null) {
            return false;
        }
        synchronized (entry.all) {
            return entry.puller.state() == Puller.State.WAITING;
        }
    }

    /** The pop state of a queue; null unless it still says what the group has finished. */
    private @Nullable PopQueue currentState(GroupQueue queue) {
        PopQueue popped = state.find(queue);
        return popped != null && isMaster && offsets.isCurrent(queue, popped) ? popped : null;
    }

    @Override
    public @Nullable Redirect redirect(QueueCaller caller, long offset) {
        Entry entry = find(caller);
        if (entry == null) {
            return null;
        }
        PopQueue popped = currentState(entry.queue);
        synchronized (entry.all) {
            Puller puller = entry.puller;
            long target = offset;
            if (popped != null && !puller.isReplaying()) {
                // A reset may have moved the group back while the consumer waited.
                boolean hasWaited = puller.state() == Puller.State.RETURNING;
                target = popped.nextUnfinished(hasWaited ? Math.max(0, offsets.committed(entry.queue)) : offset);
            }
            // An application may keep to its own offset, so it is redirected once.
            if (target == offset || caller.client() == QueueCaller.Client.APPLICATION) {
                puller.returned();
            }
            if (target == offset) {
                return null;
            }
            puller.redirected(target);
            if (target < offset) {
                return new Redirect(target, Redirect.Reason.OFFSET_RESET, true);
            }
            offsets.skipped(entry.queue, offset, target);
            return new Redirect(target, Redirect.Reason.CONSUMED_MEANWHILE, false);
        }
    }

    @Override
    public @Nullable LongPredicate finished(QueueCaller caller, long offset) {
        PopQueue popped = currentState(queueOf(caller));
        if (popped == null || offset >= popped.position().cursor() || !continuesPops(caller)) {
            return null;
        }
        return each -> popped.statusOf(each) == PopQueue.Status.FINISHED;
    }

    private boolean continuesPops(QueueCaller caller) {
        Entry entry = find(caller);
        if (entry == null) {
            return false;
        }
        synchronized (entry.all) {
            return !entry.puller.isReplaying();
        }
    }

    @Override
    public void responded(QueueCaller caller, long from, long to) {
        Entry entry = find(caller);
        if (entry != null) {
            synchronized (entry.all) {
                entry.puller.responded(from, to, clock.monotonicNanos());
            }
        }
    }

    @Override
    public @Nullable CommitResult refuse(QueueCaller caller, long offset) {
        Entry known = find(caller);
        // Pharos's client is no member only if it has assigned itself its queues, or was removed as unresponsive.
        boolean isConsumer = caller.clientId() != null || caller.client() != QueueCaller.Client.PHAROS;
        Entry entry = known == null && isConsumer ? add(caller) : known;
        if (entry == null) {
            return null;
        }
        PopQueue popped = currentState(entry.queue);
        boolean isBehind = popped != null && offset < popped.position().consumed();
        synchronized (entry.all) {
            Puller puller = entry.puller;
            boolean neverSeeks = caller.kind() == QueueCaller.Kind.PUSH;
            if (!tryTake(entry, caller) || (popped != null && puller.state() == Puller.State.RETURNING)) {
                // Clients log an error, so a commit gets none if it only repeats what the group has finished.
                return offset <= offsets.committed(entry.queue) && (neverSeeks || puller.mayStartAt(offset))
                        ? CommitResult.OUTDATED
                        : CommitResult.OVERTAKEN;
            }
            boolean isStale = isBehind && !puller.isReplaying() && (neverSeeks || puller.continuesAt(offset));
            puller.committed(offset, clock.monotonicNanos());
            return isStale ? CommitResult.OUTDATED : null;
        }
    }

    @Override
    public boolean finishBefore(QueueCaller caller, long offset) {
        GroupQueue queue = queueOf(caller);
        PopQueue popped = currentState(queue);
        if (popped == null || offset <= popped.position().consumed() || !continuesPops(caller)) {
            return false;
        }
        finisher.accept(queue, offset);
        return true;
    }

    /** The queues of a group that consumers hold. It reads their leases, so it is not for an event loop. */
    public List<Held> holders(String group) {
        Stream<GroupQueue> popped = poppers.topicsOf(group).stream()
                .flatMap(topic -> state.of(topic).keySet().stream().map(topic::queue));
        return Stream.concat(
                        queues.keySet().stream().filter(queue -> queue.group().equals(group)), popped)
                .distinct()
                .flatMap(queue -> Stream.ofNullable(holderOf(queue)))
                .toList();
    }

    private @Nullable Held holderOf(GroupQueue queue) {
        Puller puller = claimant(queue, queues.getOrDefault(queue, new ArrayList<>()));
        if (puller != null) {
            return new Held(queue.topic(), queue.queueId(), false, List.of(puller.name()));
        }
        Set<String> names = new LinkedHashSet<>();
        PopQueue popped = state.find(queue);
        if (popped != null && isBeingProcessed(queue)) {
            Set<Integer> holders = popped.holders(clock.wallMillis());
            List<String> working = poppers.working(queue.groupTopic());
            List<String> known = working.stream()
                    .filter(id -> holders.contains(GetPopConsumers.holderOf(id)))
                    .toList();
            names.addAll(known.isEmpty() ? working : known);
        }
        names.addAll(isReserved(queue) ? List.of() : poppers.asking(queue));
        return names.isEmpty()
                ? null
                : new Held(
                        queue.topic(),
                        queue.queueId(),
                        true,
                        names.stream().limit(GetQueueHolders.MAX_CONSUMERS).toList());
    }

    /** The queues for which consumers of one way wait, because the other way holds them. Not for an event loop. */
    public List<Overlap> overlaps() {
        List<Overlap> found = new ArrayList<>();
        queues.forEach((queue, pullers) -> {
            Held held = poppers.isPopped(queue) || isBeingProcessed(queue) ? holderOf(queue) : null;
            List<String> waiting =
                    held == null ? List.of() : held.byPop() ? waiting(queue, pullers) : poppers.asking(queue);
            if (held != null && !waiting.isEmpty()) {
                boolean isIdle = held.byPop() && !isAskedFor(queue);
                found.add(new Overlap(
                        queue,
                        held,
                        waiting,
                        isIdle ? OptionalLong.of(Math.max(0, offsets.committed(queue))) : OptionalLong.empty()));
            }
        });
        return found;
    }

    private List<String> waiting(GroupQueue queue, List<Puller> pullers) {
        long nowNanos = clock.monotonicNanos();
        synchronized (pullers) {
            return pullers.stream()
                    .filter(puller -> puller.waits(queue, owners(), nowNanos))
                    .map(Puller::name)
                    .toList();
        }
    }

    /** Forgets the consumers that have left. */
    public void sweep() {
        long nowNanos = clock.monotonicNanos();
        for (GroupQueue queue : queues.keySet()) {
            queues.computeIfPresent(queue, (same, pullers) -> {
                synchronized (pullers) {
                    if (pullers.stream().anyMatch(Puller::isReadingApplication)) {
                        poppers.pulled(queue.groupTopic());
                    }
                    int before = pullers.size();
                    pullers.removeIf(puller -> puller.isGone(nowNanos) && !puller.claims(queue, owners(), nowNanos));
                    size.addAndGet(pullers.size() - before);
                    return pullers.isEmpty() ? null : pullers;
                }
            });
        }
        poppers.sweep();
    }
}
