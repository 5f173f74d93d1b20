package io.pharos.broker.send.timer;

import io.pharos.broker.core.message.StoreResponses;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.broker.state.topic.Parking;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.timer.ListPendingTimers;
import io.pharos.protocol.internal.timer.TimerNames;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.Appended;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sets, cancels and lists timers by name. Thread-safe, and safe to call on an event loop unless a method says otherwise. Refusals are {@link RequestFailed},
 * thrown or in the result.
 */
final class NamedTimers {
    /** Bounds the time of one request, in timers of all topics. */
    private static final int MAX_SCANNED = 100_000;

    private final TimerTable table;
    private final NameChanges changes;
    private final Timers timers;
    private final Parking parking;
    private final StateLog state;
    private final Executor lookups;

    /**
     * The result of a replacement or a cancellation.
     *
     * @param hit whether it has removed a pending timer; false also if the record is not replicated or flushed in time
     */
    record Change(Appended appended, boolean hit) {}

    /** {@code lookups} reads timer files. */
    NamedTimers(TimerTable table, Timers timers, Parking parking, StateLog state, Executor lookups) {
        this.table = table;
        this.timers = timers;
        this.parking = parking;
        this.state = state;
        this.lookups = lookups;
        changes = table.changes();
    }

    /** Stores a message until it is due, in place of the pending timer of its name. */
    CompletableFuture<Change> set(TimerName name, Message message, long dueMillis, boolean wait) {
        timers.checkNotBacklogged();
        StoreResponses.checkWritable(parking.store());
        state.requireLevel(TimerNames.FEATURE_LEVEL);
        Message parked = TimedMessages.parkNamed(message, dueMillis);
        changes.begin(name);
        return change(name, () -> state.appendUnapplied(parked, wait));
    }

    /** Completes with whether a timer was pending. If so, it will never be delivered. */
    CompletableFuture<Boolean> cancel(String topic, String text) {
        StoreResponses.checkMaster(parking.store());
        check(topic, text);
        TimerName name = new TimerName(topic, text);
        changes.begin(name);
        // After that call, because a drain that starts later does not list the timer.
        if (timers.isHandingOver()) {
            changes.end(name);
            return state.applied().thenApplyAsync(done -> refuseIfPending(name), lookups);
        }
        // Without any name, an empty record proves that this broker is still the master, and keeps the feature level.
        byte[] record = state.level().inUse() < TimerNames.FEATURE_LEVEL
                ? TimerRecords.removal(Map.of())
                : TimerRecords.cancellation(name);
        return change(name, () -> state.commit(table, record)).thenApply(Change::hit);
    }

    private boolean refuseIfPending(TimerName name) {
        if (find(name) != null) {
            throw new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    "a drain is moving the timer " + Quoted.bounded(name.text())
                            + " to another broker; cancel it again");
        }
        return false;
    }

    /** Appends the record of a change that has begun, and ends the change once the record can no longer take effect later. */
    private CompletableFuture<Change> change(TimerName name, Supplier<CompletableFuture<Appended>> append) {
        CompletableFuture<Appended> stored;
        try {
            stored = append.get();
        } catch (RuntimeException refused) {
            stored = CompletableFuture.failedFuture(refused);
        }
        CompletableFuture<Change> result = new CompletableFuture<>();
        var unused = stored.whenComplete((appended, failure) -> {
            if (appended == null || StoreResponses.codeOf(appended) != ResponseCode.SUCCESS) {
                var unusedEnd = state.applied().whenComplete((done, lost) -> changes.end(name));
                complete(result, appended, failure, false);
                return;
            }
            var unusedEnd = state.appliedTo(appended.endOffset()).whenComplete((done, lost) -> {
                boolean hit = changes.takeHit(name, appended.physicalOffset(0));
                changes.end(name);
                complete(result, appended, lost, hit);
            });
        });
        return result;
    }

    private static void complete(
            CompletableFuture<Change> result, @Nullable Appended appended, @Nullable Throwable failure, boolean hit) {
        try {
            result.complete(new Change(StoreResponses.outcome(appended, failure), hit));
        } catch (RuntimeException refusal) {
            result.completeExceptionally(refusal);
        }
    }

    /** One page of a topic's timers, with and without names. Reads from the disk. */
    ListPendingTimers.Page list(ListPendingTimers request) {
        try {
            return read(request);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private ListPendingTimers.Page read(ListPendingTimers request) throws IOException {
        String name = request.name();
        check(request.topic(), name);
        TimerKey next = new TimerKey(request.fromMillis(), request.fromId());
        List<ListPendingTimers.Timer> found = new ArrayList<>();
        if (name != null) {
            TimerTable.Pending timer = table.find(new TimerName(request.topic(), name));
            if (timer != null && timer.key().compareTo(next) >= 0 && timer.key().dueMillis() <= request.untilMillis()) {
                addIfOf(request.topic(), timer, found);
            }
            return new ListPendingTimers.Page(found, null);
        }
        for (int scanned = 0; scanned < MAX_SCANNED; ) {
            List<TimerTable.Pending> batch =
                    table.countByTopic().containsKey(request.topic()) ? table.listWithClaimed(next) : List.of();
            if (batch.isEmpty()) {
                return new ListPendingTimers.Page(found, null);
            }
            for (TimerTable.Pending timer : batch) {
                if (timer.key().dueMillis() > request.untilMillis()) {
                    return new ListPendingTimers.Page(found, null);
                }
                addIfOf(request.topic(), timer, found);
                if (found.size() > request.limit()) {
                    return new ListPendingTimers.Page(found.subList(0, request.limit()), timer.key());
                }
                next = timer.key().next();
            }
            scanned += batch.size();
        }
        return new ListPendingTimers.Page(found, next);
    }

    private void addIfOf(String topic, TimerTable.Pending timer, List<ListPendingTimers.Timer> found) {
        MessageRecord record = timer.record();
        if (record != null && timers.countedTopic(record).equals(topic)) {
            TimerName name = timer.name();
            found.add(new ListPendingTimers.Timer(
                    timer.key().dueMillis(),
                    timer.key().id(),
                    name == null ? null : name.text(),
                    TimedMessages.property(record, MessageProperties.UNIQUE_KEY)));
        }
    }

    private TimerTable.@Nullable Pending find(TimerName name) {
        try {
            return table.find(name);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void check(String topic, @Nullable String name) {
        String problem = name == null ? null : TimerNames.problem(name);
        if (problem != null) {
            throw new RequestFailed(ResponseCode.INVALID_PARAMETER, problem);
        }
        if (parking.topics().find(topic) == null) {
            throw new RequestFailed(ResponseCode.TOPIC_NOT_EXIST, "topic " + Quoted.bounded(topic) + " does not exist");
        }
    }
}
