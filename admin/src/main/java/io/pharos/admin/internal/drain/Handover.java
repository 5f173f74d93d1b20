package io.pharos.admin.internal.drain;

import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.BrokerRuntime;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.message.QueueCursor;
import io.pharos.admin.internal.message.Resender;
import io.pharos.admin.internal.message.RetryTargets;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.base.Clock;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.extension.ListTimers;
import io.pharos.protocol.extension.RemoveTimers;
import io.pharos.protocol.extension.SkipDelayedMessages;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.protocol.internal.pop.ListPopRetries;
import io.pharos.protocol.internal.timer.TimerNames;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Moves pending delayed and timed messages, and the retries of pop consumers, to other brokers. A message is released on the draining broker only after another
 * broker has stored it, so an interruption can duplicate one batch but loses nothing.
 */
final class Handover {
    /** Shorter delays end before a drain can. */
    private static final Duration MIN_DELAY = Duration.ofSeconds(10);

    /** After this time the drain checks its deadline and reports progress. */
    private static final Duration TIME_SLICE = Duration.ofSeconds(3);

    private static final int APACHE_TIMERS_PER_PAGE = 512;

    private final BrokerClient source;
    private final ApacheTimerQueue apacheTimers;
    private final PopRetries popRetries;
    private final Clock clock;
    private final Map<BrokerClient, DelayLevels> targetLevels = new ConcurrentHashMap<>();

    private final Map<BrokerClient, Duration> targetTimerLimits = new ConcurrentHashMap<>();

    private final Map<BrokerClient, Boolean> targetsKnowNames = new ConcurrentHashMap<>();

    /** Physical offsets of messages that are copied but not yet released, so that a retry does not copy them again. */
    private final Set<Long> copied = ConcurrentHashMap.newKeySet();

    /** By physical offset of the original. A retry repeats a failed verification, but not the send. */
    private final Map<Long, Sent> unverified = new ConcurrentHashMap<>();

    /** Pop retries that are copied but not yet released. Several groups may retry one record. */
    private final Map<ListPopRetries.Retry, Resender.Copy> copiedRetries = new ConcurrentHashMap<>();

    private final Map<String, Boolean> knownGroups = new ConcurrentHashMap<>();
    private final AtomicLong moved = new AtomicLong();
    private final AtomicLong maxLateMillis = new AtomicLong();
    private RetryTargets retryTargets;
    private boolean markerGroupExists;

    /** Where the next time slice resumes, so that timers without a target do not hold up the others. */
    private TimerKey nextTimer = TimerKey.FIRST;

    /** A copy, and the delay of its level; null if it has the original's due time. */
    private record Sent(Resender.Copy copy, @Nullable Duration delay) {}

    Handover(BrokerClient source, ApacheTimerQueue apacheTimers, PopRetries popRetries) {
        this.popRetries = popRetries;
        this.source = source;
        this.apacheTimers = apacheTimers;
        this.clock = source.client().clock();
        retryTargets = new RetryTargets(source);
    }

    long moved() {
        return moved.get();
    }

    long maxLateSeconds() {
        return (maxLateMillis.get() + 999) / 1000;
    }

    /**
     * Moves messages for one time slice, and returns why some are stuck.
     *
     * @param producersGone whether the quiet period is over. Until then, a recall on Apache RocketMQ could also cancel a
     *     message that was sent after the copy
     */
    List<String> run(BrokerSnapshot snapshot, DrainRoutes routes, boolean producersGone) {
        long deadline = clock.monotonicNanos() + TIME_SLICE.toNanos();
        retryTargets = new RetryTargets(source);
        targetLevels.clear();
        targetTimerLimits.clear();
        targetsKnowNames.clear();
        List<String> problems = new ArrayList<>();
        for (DelayQueue queue : snapshot.delayQueues()) {
            if (queue.pending() > 0 && queue.delay().compareTo(MIN_DELAY) > 0) {
                try {
                    moveLevel(queue, routes, deadline);
                } catch (AdminException failure) {
                    problems.add("handover of delay level " + queue.level() + " failed: " + failure.getMessage());
                }
            }
        }
        try {
            if (snapshot.runtime().isPharos() && snapshot.runtime().stats().number("timerCongestNum") > 0) {
                moveTimers(snapshot.runtime().nowMillis(), routes, deadline);
            } else if (!snapshot.runtime().isPharos() && producersGone && apacheTimers.scan(snapshot) == 0) {
                moveApacheTimers(snapshot, routes);
            }
        } catch (AdminException failure) {
            problems.add("handover of timed messages failed: " + failure.getMessage());
        }
        try {
            movePopRetries(snapshot.runtime().nowMillis(), routes);
        } catch (AdminException failure) {
            problems.add("handover of the retries of pop consumers failed: " + failure.getMessage());
        }
        return problems;
    }

    private void movePopRetries(long nowMillis, DrainRoutes routes) {
        long deadline = clock.monotonicNanos() + TIME_SLICE.toNanos();
        List<ListPopRetries.Retry> retries = popRetries.movable(nowMillis + MIN_DELAY.toMillis());
        copiedRetries.keySet().retainAll(Set.copyOf(retries));
        AtomicReference<@Nullable AdminException> failure = new AtomicReference<>();
        source.client()
                .map(
                        retries,
                        retry -> clock.monotonicNanos() - deadline < 0
                                && attempt(() -> movePopRetry(retry, nowMillis, routes), failure));
        throwIfSet(failure);
    }

    private void movePopRetry(ListPopRetries.Retry retry, long nowMillis, DrainRoutes routes) {
        for (MessageRecord record :
                new QueueCursor(source, retry.topic(), retry.queueId(), retry.offset(), retry.offset() + 1).next()) {
            String origin = PopRetries.originOf(retry, record);
            Resender.Copy copy = copiedRetries.get(retry);
            if (copy == null) {
                Duration remaining = Duration.ofMillis(retry.dueMillis() - nowMillis);
                BrokerClient target = timerTarget(candidatesFor(origin, record, routes), remaining)
                        .orElseThrow(
                                () -> AdminException.rejected(
                                        "no other writable broker of topic " + origin + " accepts a timer of "
                                                + remaining.toSeconds()
                                                + " s; run 'pharos broker copy-metadata', or set timerWheelEnable and timerMaxDelaySec there"));
                copy = retryTargets.isApache(target, retry.group())
                        ? retryTargets.sendForPops(
                                target,
                                retry.group(),
                                origin,
                                record,
                                record.reconsumeTimes() + retry.attempts(),
                                retry.dueMillis())
                        : Resender.sendRetry(
                                target, retry.group(), origin, record, retry.attempts(), retry.dueMillis());
                copiedRetries.put(retry, copy);
            }
            copy.verify();
            popRetries.release(retry, origin);
            moved.incrementAndGet();
        }
    }

    private static List<BrokerRef> candidatesFor(String topic, MessageRecord record, DrainRoutes routes) {
        List<BrokerRef> candidates = new ArrayList<>(routes.alternatives(topic));
        Collections.rotate(candidates, (int) record.queueOffset());
        return candidates;
    }

    /** For a timer with a name, only the broker to which producers now send that name, so that a send replaces the copy. */
    private List<BrokerRef> homeOfName(MessageRecord record, List<BrokerRef> candidates) {
        String name = MessageProperties.get(record.properties(), TimerNames.PROPERTY);
        if (name == null || MessageProperties.get(record.properties(), TimerNames.ARRIVAL) == null) {
            return candidates;
        }
        Map<String, BrokerRef> byName = new TreeMap<>();
        candidates.forEach(candidate -> byName.put(candidate.name(), candidate));
        String group = TimerNames.homeOf(name, byName.keySet());
        BrokerRef home = group == null ? null : byName.get(group);
        if (home != null
                && !targetsKnowNames.computeIfAbsent(
                        new BrokerClient(source.client(), home),
                        target -> target.runtime().isPharos())) {
            throw AdminException.rejected("broker " + group + " knows no timer names, because it runs Apache RocketMQ");
        }
        return home == null ? List.of() : List.of(home);
    }

    /** The first broker that accepts a timer. */
    private Optional<BrokerClient> timerTarget(List<BrokerRef> candidates, Duration remaining) {
        return candidates.stream()
                .map(candidate -> new BrokerClient(source.client(), candidate))
                .filter(target ->
                        remaining.compareTo(targetTimerLimits.computeIfAbsent(target, BrokerClient::maxTimerDelay)) < 0)
                .findFirst();
    }

    private void moveApacheTimers(BrokerSnapshot snapshot, DrainRoutes routes) {
        long deadline = clock.monotonicNanos() + TIME_SLICE.toNanos();
        List<ApacheTimerQueue.Timer> timers =
                new ArrayList<>(apacheTimers.dueAfter(snapshot.runtime().nowMillis() + MIN_DELAY.toMillis()));
        if (!timers.isEmpty() && (snapshot.isReadOnly() || !snapshot.config().isTrue("timerWheelEnable"))) {
            throw AdminException.rejected(source + " cannot store the recalls of the originals; set its"
                    + " brokerPermission to 6 and timerWheelEnable to true, and run the drain again");
        }
        // So that timers without a target do not hold up the others.
        Collections.shuffle(timers);
        AtomicReference<@Nullable AdminException> failure = new AtomicReference<>();
        for (int from = 0;
                from < timers.size() && clock.monotonicNanos() - deadline < 0;
                from += APACHE_TIMERS_PER_PAGE) {
            source.client()
                    .map(
                            timers.subList(from, Math.min(timers.size(), from + APACHE_TIMERS_PER_PAGE)),
                            timer -> attempt(() -> moveApacheTimer(timer, snapshot, routes), failure))
                    .forEach((timer, done) -> {
                        if (done) {
                            apacheTimers.forget(timer);
                        }
                    });
        }
        throwIfSet(failure);
    }

    private void moveApacheTimer(ApacheTimerQueue.Timer timer, BrokerSnapshot snapshot, DrainRoutes routes) {
        List<MessageRecord> records = apacheTimers.read(timer);
        if (records.stream().anyMatch(record -> ResourceNames.isSystemTopic(realTopic(record), source.ref()))) {
            throw AdminException.rejected(
                    "the timers of system topics, such as pop checkpoints, stay until they are due");
        }
        // Apache RocketMQ has rounded the time down.
        long due = timer.dueMillis() + snapshot.config().number("timerPrecisionMs");
        Duration remaining = Duration.ofMillis(due - snapshot.runtime().nowMillis());
        records.stream().filter(this::needsCopy).forEach(record -> copyTimer(record, due, remaining, routes));
        records.forEach(record -> apacheTimers.recall(timer, realTopic(record), snapshot.config()));
        records.forEach(record -> copied.remove(record.physicalOffset()));
    }

    private void copyTimer(MessageRecord record, long dueMillis, Duration remaining, DrainRoutes routes) {
        copy(record, dueMillis, remaining, routes, false);
        moved.incrementAndGet();
        copied.add(record.physicalOffset());
    }

    /** Returns whether a step succeeded. Keeps the first refusal, so that the other messages go on. */
    private static boolean attempt(Runnable step, AtomicReference<@Nullable AdminException> failure) {
        try {
            step.run();
            return true;
        } catch (AdminException refused) {
            if (refused.kind() == AdminException.Kind.UNREACHABLE) {
                throw refused;
            }
            failure.compareAndSet(null, refused);
            return false;
        }
    }

    private static void throwIfSet(AtomicReference<@Nullable AdminException> failure) {
        AdminException first = failure.get();
        if (first != null) {
            throw first;
        }
    }

    private static String realTopic(MessageRecord record) {
        return requireNonNullElse(MessageProperties.get(record.properties(), MessageProperties.REAL_TOPIC), "");
    }

    private void moveTimers(long nowMillis, DrainRoutes routes, long deadlineNanos) {
        // If releasing is not possible, fail before making copies that every attempt would repeat.
        source.call(new RemoveTimers(List.of()));
        TimerKey earliest = new TimerKey(nowMillis + MIN_DELAY.toMillis(), 0);
        AtomicReference<@Nullable AdminException> failure = new AtomicReference<>();
        do {
            List<ListTimers.Timer> page =
                    source.read(new ListTimers(Collections.max(List.of(nextTimer, earliest))), ListTimers::decodePage);
            nextTimer = page.isEmpty() ? TimerKey.FIRST : page.getLast().key().next();
            source.client()
                    .map(
                            page.stream()
                                    .filter(timer -> needsCopy(timer.record()))
                                    .toList(),
                            timer -> {
                                long due = timer.key().dueMillis();
                                Duration remaining = Duration.ofMillis(due - nowMillis);
                                return attempt(() -> copyTimer(timer.record(), due, remaining, routes), failure);
                            });
            List<ListTimers.Timer> done =
                    page.stream().filter(timer -> !needsCopy(timer.record())).toList();
            source.call(
                    new RemoveTimers(done.stream().map(ListTimers.Timer::key).toList()));
            done.forEach(timer -> copied.remove(timer.record().physicalOffset()));
        } while (!nextTimer.equals(TimerKey.FIRST) && clock.monotonicNanos() - deadlineNanos < 0);
        throwIfSet(failure);
    }

    private void moveLevel(DelayQueue queue, DrainRoutes routes, long deadlineNanos) {
        BrokerRuntime runtime = source.runtime();
        long readNanos = clock.monotonicNanos();
        long next = Math.max(queue.start(), runtime.delayOffset(queue.level()));
        // If releasing is not possible, fail before making copies that every attempt would repeat.
        release(runtime, queue, next);
        QueueCursor cursor = queue.cursor(source, next);
        // The requests above can use up the time slice on a busy broker, so the first batch moves in any case.
        while (cursor.hasNext() && (cursor.offset() == next || clock.monotonicNanos() - deadlineNanos < 0)) {
            List<MessageRecord> batch = cursor.next();
            long now = runtime.nowMillis() + TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - readNanos);
            try {
                source.client().map(batch.stream().filter(this::needsCopy).toList(), record -> {
                    long due = record.storeMillis() + queue.delay().toMillis();
                    Duration delay = copy(record, due, queue.remaining(record.storeMillis(), now), routes, true);
                    // The source's clock is known to within a second.
                    long storedMillis = runtime.nowMillis()
                            + 1000
                            + TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - readNanos);
                    if (delay != null) {
                        maxLateMillis.accumulateAndGet(storedMillis + delay.toMillis() - due, Math::max);
                    }
                    moved.incrementAndGet();
                    return copied.add(record.physicalOffset());
                });
            } finally {
                List<MessageRecord> done =
                        batch.stream().takeWhile(record -> !needsCopy(record)).toList();
                release(
                        runtime,
                        queue,
                        done.size() == batch.size()
                                ? cursor.offset()
                                : batch.get(done.size()).queueOffset());
                done.forEach(record -> copied.remove(record.physicalOffset()));
            }
        }
    }

    private boolean needsCopy(MessageRecord record) {
        return !copied.contains(record.physicalOffset());
    }

    /** Returns the delay of the copy's level; null if the copy has the due time. */
    private @Nullable Duration copy(
            MessageRecord record, long dueMillis, Duration remaining, DrainRoutes routes, boolean mayUseLevel) {
        Sent sent = unverified.get(record.physicalOffset());
        if (sent == null) {
            sent = send(record, dueMillis, remaining, routes, mayUseLevel);
            unverified.put(record.physicalOffset(), sent);
        }
        sent.copy().verify();
        unverified.remove(record.physicalOffset());
        return sent.delay();
    }

    private Sent send(
            MessageRecord record, long dueMillis, Duration remaining, DrainRoutes routes, boolean mayUseLevel) {
        String topic = realTopic(record);
        String origin = MessageProperties.get(record.properties(), MessageProperties.RETRY_TOPIC);
        if (topic.startsWith(Names.RETRY) && origin != null) {
            Optional<Resender.Copy> retry = sendPopRetry(record, origin, dueMillis, remaining, routes);
            if (retry.isPresent()) {
                return new Sent(retry.get(), null);
            }
        }
        List<BrokerRef> candidates = homeOfName(record, candidatesFor(topic, record, routes));
        Optional<BrokerClient> timed = timerTarget(candidates, remaining);
        if (timed.isPresent()) {
            return new Sent(Resender.sendTimed(timed.get(), topic, record, dueMillis), null);
        }
        if (!mayUseLevel && !candidates.isEmpty()) {
            throw AdminException.rejected("no other broker of topic " + topic + " accepts a timer of "
                    + remaining.toSeconds() + " s; set timerWheelEnable and timerMaxDelaySec there");
        }
        for (BrokerRef candidate : candidates) {
            BrokerClient target = new BrokerClient(source.client(), candidate);
            DelayLevels levels = targetLevels.computeIfAbsent(target, BrokerClient::delayLevels);
            Optional<Integer> level = shortestLevelCovering(levels, remaining);
            if (level.isPresent()) {
                return new Sent(
                        Resender.send(target, topic, record, level.get(), record.reconsumeTimes()),
                        levels.delay(level.get()));
            }
        }
        throw AdminException.rejected(
                candidates.isEmpty()
                        ? "no other writable broker has topic " + topic + "; run 'pharos broker copy-metadata'"
                        : "no other broker has a delay level that is long enough; extend its messageDelayLevel");
    }

    /** Empty for a retry that may keep its topic. One that has the form of Apache RocketMQ's pops cannot be sent there. */
    private Optional<Resender.Copy> sendPopRetry(
            MessageRecord record, String origin, long dueMillis, Duration remaining, DrainRoutes routes) {
        String topic = realTopic(record);
        String name = topic.substring(Names.RETRY.length());
        boolean hasPopForm = (name.endsWith("_" + origin) || name.endsWith("+" + origin))
                && !knownGroups.computeIfAbsent(name, group -> source.groups().containsKey(group));
        String group = hasPopForm ? name.substring(0, name.length() - origin.length() - 1) : name;
        Optional<BrokerClient> found = timerTarget(candidatesFor(origin, record, routes), remaining);
        if (found.isEmpty()) {
            for (BrokerRef candidate : routes.alternatives(topic)) {
                if (retryTargets.needPopForm(new BrokerClient(source.client(), candidate), group, origin)) {
                    throw AdminException.rejected(
                            "no other broker of topic " + origin + " accepts a timer for the retries of group " + group
                                    + "; set timerWheelEnable and timerMaxDelaySec there");
                }
            }
            return Optional.empty();
        }
        BrokerClient target = found.get();
        if (hasPopForm ? retryTargets.isApache(target, group) : retryTargets.needPopForm(target, group, origin)) {
            return Optional.of(
                    retryTargets.sendForPops(target, group, origin, record, record.reconsumeTimes(), dueMillis));
        }
        // A group that pops may lack its retry topic at this broker, and have it at one of Apache RocketMQ.
        return hasPopForm || (!retryTargets.isApache(target, group) && mayMisplace(group, routes))
                ? Optional.of(Resender.sendRetry(target, group, origin, record, 0, dueMillis))
                : Optional.empty();
    }

    private boolean mayMisplace(String group, DrainRoutes routes) {
        return routes.alternatives(Names.RETRY + group).stream()
                .anyMatch(candidate -> retryTargets.isApache(new BrokerClient(source.client(), candidate), group));
    }

    /** The levels of a broker need not be sorted. */
    static Optional<Integer> shortestLevelCovering(DelayLevels levels, Duration remaining) {
        return IntStream.rangeClosed(1, levels.count())
                .boxed()
                .filter(level -> levels.delay(level).compareTo(remaining) >= 0)
                .min(Comparator.comparing(levels::delay));
    }

    /** Pharos drops the messages before an offset. Apache RocketMQ cannot, so a consumer offset marks them. */
    private void release(BrokerRuntime runtime, DelayQueue queue, long offset) {
        if (runtime.isPharos()) {
            source.call(new SkipDelayedMessages(queue.level(), offset));
            return;
        }
        if (!markerGroupExists) {
            source.putGroup(GroupConfig.of(ResourceNames.HANDOVER_GROUP));
            markerGroupExists = true;
        }
        source.commit(ResourceNames.HANDOVER_GROUP, DelayLevels.TOPIC, queue.level() - 1, offset);
    }
}
