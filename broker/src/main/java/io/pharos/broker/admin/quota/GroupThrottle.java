package io.pharos.broker.admin.quota;

import io.pharos.base.internal.TokenBucket;
import io.pharos.broker.core.queue.ReadPacer;
import io.pharos.broker.core.queue.ReadRateLimits;
import io.pharos.broker.core.queue.ReadResult;
import io.pharos.protocol.internal.quota.GetColdDataInfo;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.message.RecordFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps consumer groups within their rates. Unlike {@link ReadThrottle}, it acts at each read from a queue, and
 * shortens the read. So neither large requests nor many waiting long polls cause a burst. Thread-safe.
 */
final class GroupThrottle implements ReadRateLimits {
    private final QuotaTable table;
    private final Throttling shared;
    private final Map<String, Group> groups = new ConcurrentHashMap<>();

    GroupThrottle(QuotaTable table, Throttling shared) {
        this.table = table;
        this.shared = shared;
    }

    @Override
    public @Nullable ReadPacer pacer(String group, Object place, Runnable wakeUp) {
        return table.appliesTo(QuotaSubject.Kind.GROUP, group) ? new Pacer(group, place, wakeUp) : null;
    }

    @Override
    public int burstBytes(@Nullable String user, String topic) {
        long max = Integer.MAX_VALUE;
        for (Usage usage : shared.usages().of(user, topic)) {
            TokenBucket bytes = usage.rate(Limit.BYTES_OUT);
            if (bytes != null) {
                max = Math.min(max, bytes.perSecond());
            }
            TokenBucket messages = usage.rate(Limit.MESSAGES_OUT);
            if (messages != null && messages.perSecond() < max) {
                max = Math.min(max, messages.perSecond() * RecordFormat.SMALLEST);
            }
        }
        return (int) max;
    }

    /** Removes the usages whose quotas were deleted. */
    void prune() {
        groups.keySet().removeIf(name -> !table.appliesTo(QuotaSubject.Kind.GROUP, name));
    }

    /** The groups with a cold limit that have read cold data lately, by name. */
    Map<String, GetColdDataInfo.Reads> coldReads() {
        Map<String, GetColdDataInfo.Reads> all = new TreeMap<>();
        groups.forEach((name, group) -> group.coldReads.recent().ifPresent(reads -> all.put(name, reads)));
        return all;
    }

    private static Limit limitOf(ReadPacer.Unit unit) {
        return unit == ReadPacer.Unit.MESSAGES ? Limit.MESSAGES_OUT : Limit.COLD_BYTES_OUT;
    }

    private final class Group {
        final Usage usage;
        final WaitingLine messages = new WaitingLine(() -> rate(Limit.MESSAGES_OUT), shared);
        final WaitingLine coldBytes = new WaitingLine(() -> rate(Limit.COLD_BYTES_OUT), shared);
        final ColdReads coldReads = new ColdReads(shared.clock());

        Group(String name) {
            usage = new Usage(QuotaSubject.Kind.GROUP, name);
        }

        private @Nullable TokenBucket rate(Limit limit) {
            usage.refresh(table, shared.clock());
            return usage.rate(limit);
        }

        WaitingLine line(ReadPacer.Unit unit) {
            return unit == ReadPacer.Unit.MESSAGES ? messages : coldBytes;
        }
    }

    /** A reader's wait for one of the rates. */
    private static final class Wait implements WaitingLine.Reader {
        private final Runnable wakeUp;

        /** Lasts until the reader has used units, so that it is not lost while the reader waits for the other rate. */
        volatile boolean hasTurn;

        volatile @Nullable Long sinceNanos;

        Wait(Runnable wakeUp) {
            this.wakeUp = wakeUp;
        }

        @Override
        public void giveTurn() {
            hasTurn = true;
        }

        @Override
        public void wake() {
            wakeUp.run();
        }
    }

    private final class Pacer implements ReadPacer {
        private final String name;
        private final Object place;
        private final Wait forMessages;
        private final Wait forColdBytes;
        private volatile Unit refused = Unit.MESSAGES;

        Pacer(String name, Object place, Runnable wakeUp) {
            this.name = name;
            this.place = place;
            forMessages = new Wait(wakeUp);
            forColdBytes = new Wait(wakeUp);
        }

        /** Not kept in a field: a reader may outlive a quota, and must then share the usage of the next one. */
        private Group group() {
            Group group = groups.get(name);
            return group != null ? group : groups.computeIfAbsent(name, Group::new);
        }

        private Wait waitFor(Unit unit) {
            return unit == Unit.MESSAGES ? forMessages : forColdBytes;
        }

        @Override
        public boolean limits(Unit unit) {
            return group().line(unit).isLimited();
        }

        @Override
        public int take(Unit unit, int wanted) {
            Wait wait = waitFor(unit);
            Group group = group();
            if (group.line(unit).claimTurn(place)) {
                wait.hasTurn = true;
            }
            int granted = group.line(unit).take(wanted, wait.hasTurn, place, wait);
            Long since = wait.sinceNanos;
            if (granted == 0) {
                refused = unit;
                wait.sinceNanos = since == null ? shared.clock().monotonicNanos() : since;
            } else if (since != null) {
                wait.sinceNanos = null;
                shared.stats()
                        .delayed(group.usage, limitOf(unit), shared.clock().monotonicNanos() - since);
            }
            return granted;
        }

        @Override
        public void settle(Unit unit, int taken, long used) {
            Group group = group();
            group.line(unit).settle(taken, used);
            if (used > 0) {
                waitFor(unit).hasTurn = false;
                if (unit == Unit.COLD_BYTES) {
                    group.coldReads.add(used);
                }
            }
        }

        @Override
        public int messagesIn(ReadResult result) {
            return MessageCount.of(result.buffers());
        }

        @Override
        public long maxDelayMillis() {
            return TimeUnit.NANOSECONDS.toMillis(shared.maxDelayNanos().getAsLong());
        }

        @Override
        public void cancel() {
            for (Unit unit : Unit.values()) {
                WaitingLine line = group().line(unit);
                Wait wait = waitFor(unit);
                line.leave(place, wait);
                if (wait.hasTurn) {
                    wait.hasTurn = false;
                    line.keepTurn(place);
                }
            }
        }

        @Override
        public String reject() {
            cancel();
            Usage usage = group().usage;
            Limit limit = limitOf(refused);
            shared.stats().rejected(usage, limit);
            return usage.exceeded(limit) + "; read again, or raise the quota";
        }
    }
}
