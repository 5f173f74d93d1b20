package io.pharos.broker.admin.trace;

import static io.pharos.broker.admin.trace.MessageSearch.property;

import io.pharos.broker.core.message.TimerFormat;
import io.pharos.broker.core.message.TransactionFormat;
import io.pharos.broker.core.statelog.Origin;
import io.pharos.broker.send.timer.TimerName;
import io.pharos.broker.state.topic.Parking;
import io.pharos.protocol.extension.TraceEvent;
import io.pharos.protocol.extension.TraceEvent.Kind;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.internal.retry.FailureCause;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import io.pharos.protocol.route.Names;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the events of one message id. Reads from the disk. Not thread-safe. */
final class Timeline {
    private static final int MAX_RECORDS = 8;

    /** Stands for the log offset of a record that has expired, or is on another broker. */
    private static final long ELSEWHERE = -1;

    private static final GroupStates.State UNCLEAR_SOURCE = new GroupStates.State(
            Kind.UNKNOWN, "a retry or dead letter has its id, but may be a copy of another record with that id");

    private final MessageSearch search;
    private final GroupStates states;
    private final String topic;
    private final String id;

    /** By the log offset of their record. The order of the log is the only one among the events of one millisecond. */
    private final Map<Long, List<TraceEvent>> pastEvents = new TreeMap<>();

    private final List<TraceEvent> presentStates = new ArrayList<>();

    Timeline(MessageSearch search, GroupStates states, String topic, String id) {
        this.search = search;
        this.states = states;
        this.topic = topic;
        this.id = id;
    }

    /** Returns the events of the message that a record belongs to. */
    List<TraceEvent> build(MessageRecord known, Collection<String> groups) {
        NavigableMap<Long, MessageRecord> records = new TreeMap<>(Map.of(known.physicalOffset(), known));
        search.parked(id, true).forEach(record -> records.put(record.physicalOffset(), record));
        Set<Long> waiting = records.values().stream()
                .filter(record -> !isQueued(record) && search.isWaiting(record))
                .map(MessageRecord::physicalOffset)
                .collect(Collectors.toCollection(HashSet::new));
        // After that check, so that a record that no longer waits has its successor among these.
        Stream.concat(search.parked(id, true).stream(), search.queued(id, true).stream())
                .forEach(record -> {
                    if (records.put(record.physicalOffset(), record) == null
                            && !isQueued(record)
                            && search.isWaiting(record)) {
                        waiting.add(record.physicalOffset());
                    }
                });
        List<MessageRecord> queued = new ArrayList<>();
        for (MessageRecord record : records.values()) {
            addArrival(record, record.physicalOffset() == records.firstKey());
            if (isQueued(record)) {
                addPast(record, Kind.STORED, record.storeMillis(), "", placeOf(record));
                queued.add(record);
            } else {
                addParked(
                        record,
                        waiting.contains(record.physicalOffset()),
                        records.tailMap(record.physicalOffset(), false).values());
            }
        }
        if (!queued.isEmpty()) {
            addGroups(queued, groups);
        }
        return events();
    }

    private boolean isQueued(MessageRecord record) {
        return record.topic().equals(topic);
    }

    private static boolean isRelease(MessageRecord record) {
        return Origin.TIMER.source(record.preparedOffset()) >= 0 || Origin.DELAY.source(record.preparedOffset()) >= 0;
    }

    private static boolean isCommit(MessageRecord record) {
        return (record.sysFlag() & SysFlag.TRANSACTION) == SysFlag.COMMIT && !isRelease(record);
    }

    private static boolean isDiscard(MessageRecord record) {
        return record.topic().equals(TransactionFormat.DISCARD_TOPIC);
    }

    private void addArrival(MessageRecord record, boolean isFirst) {
        if (isFirst || !(isRelease(record) || isCommit(record) || isDiscard(record))) {
            String name = property(record, "__BORNHOST");
            String producers = property(record, MessageProperties.PRODUCER_GROUP);
            addPast(
                    record,
                    Kind.SENT,
                    record.bornMillis(),
                    "",
                    "by " + record.bornHost() + (name.isEmpty() ? "" : " (" + Quoted.bounded(name) + ")")
                            + (producers.isEmpty() ? "" : " of producer group " + Quoted.bounded(producers)));
        }
        if (isCommit(record)) {
            addPast(record, Kind.COMMITTED, record.storeMillis(), "", "the transaction was committed");
        }
    }

    private void addParked(MessageRecord record, boolean isWaiting, Collection<MessageRecord> later) {
        if (isDiscard(record)) {
            addPast(record, Kind.DISCARDED, record.storeMillis(), "", "no producer decided the transaction in time");
            return;
        }
        boolean isHalf = record.topic().equals(TransactionFormat.HALF_TOPIC);
        TimerName name = TimerName.ofWaiting(record.properties());
        String reason = isHalf
                ? "as a half message"
                : "until " + search.dueTime(record)
                        + (name == null ? "" : ", as the timer " + Quoted.bounded(name.text()));
        addPast(record, Kind.WAITING, record.storeMillis(), "", reason);
        if (isWaiting) {
            addPresent(Kind.WAITING, "", isHalf ? "for the producer's decision" : reason);
        } else if (later.stream().noneMatch(next -> succeeds(next, record))) {
            if (search.isIncomplete()) {
                addPresent(Kind.UNKNOWN, "", "it no longer waits, and the search for its successor reached a limit");
            } else if (isHalf) {
                addPresent(Kind.ROLLED_BACK, "", "the transaction has ended without a commit");
            } else {
                addPresent(
                        Kind.REMOVED,
                        "",
                        "it was " + (name == null ? "" : "replaced, cancelled or ")
                                + "recalled, or a drain moved it to another broker");
            }
        }
    }

    /** Records that Apache RocketMQ wrote do not name their source, so any later one counts. */
    private static boolean succeeds(MessageRecord next, MessageRecord parked) {
        return switch (parked.topic()) {
            // Apache RocketMQ appends a half message again for each check.
            case TransactionFormat.HALF_TOPIC ->
                next.bornMillis() == parked.bornMillis()
                        && (isCommit(next)
                                ? next.preparedOffset() <= 0 || next.preparedOffset() == parked.physicalOffset()
                                : isDiscard(next) || isCheckedAgain(next));
            case TimerFormat.TOPIC -> Origin.TIMER.source(next.preparedOffset()) == parked.physicalOffset();
            default -> true;
        };
    }

    private static boolean isCheckedAgain(MessageRecord record) {
        return record.topic().equals(TransactionFormat.HALF_TOPIC)
                && !(property(record, MessageProperties.CHECK_TIMES) + property(record, "TRAN_PREPARED_QUEUE_OFFSET"))
                        .isEmpty();
    }

    /** Returns the events of the retries and dead letters that are here, of a message that is not. */
    List<TraceEvent> buildCopies(Collection<String> groups) {
        List<MessageRecord> delayed = search.delayed(id);
        groups.forEach(group -> addGroup(group, List.of(), Map.of(), delayed));
        return events();
    }

    private void addGroups(List<MessageRecord> queued, Collection<String> groups) {
        if (groups.isEmpty()) {
            addPresent(Kind.PENDING, "", "no consumer group reads this topic here");
        } else if (queued.size() > MAX_RECORDS) {
            addPresent(Kind.UNKNOWN, "", "only the last " + MAX_RECORDS + " records have their states shown");
        }
        // The states first, because a consumer stores a retry before it moves on.
        Map<String, Map<Long, GroupStates.State>> inQueues = new LinkedHashMap<>();
        for (String group : groups) {
            Map<Long, GroupStates.State> byOffset = new HashMap<>();
            queued.subList(Math.max(0, queued.size() - MAX_RECORDS), queued.size())
                    .forEach(record -> byOffset.put(record.physicalOffset(), states.of(group, topic, record)));
            inQueues.put(group, byOffset);
        }
        List<MessageRecord> delayed = search.delayed(id);
        inQueues.forEach((group, byOffset) -> addGroup(group, queued, byOffset, delayed));
    }

    /** {@code inQueue} has the states of the records by their log offsets, without regard to their copies. */
    private void addGroup(
            String group,
            List<MessageRecord> queued,
            Map<Long, GroupStates.State> inQueue,
            List<MessageRecord> delayed) {
        Map<Long, GroupStates.State> present = new HashMap<>(inQueue);
        Set<Long> beingDelayed = new HashSet<>();
        for (MessageRecord copy : search.copies(id, group, delayed)) {
            CopySource source = CopySource.of(copy, topic, group, queued);
            if (source.candidates().isEmpty() && !source.isCertain()) {
                continue;
            }
            long offset = source.candidates().isEmpty()
                    ? ELSEWHERE
                    : source.candidates().get(0).physicalOffset();
            boolean isRelease = beingDelayed.remove(offset);
            if (Parking.holdsWaitingMessages(copy.topic())) {
                beingDelayed.add(offset);
            }
            GroupStates.State state = addCopy(group, copy, isRelease);
            if (source.isCertain()) {
                present.put(offset, state);
            } else {
                source.candidates().forEach(record -> present.put(record.physicalOffset(), UNCLEAR_SOURCE));
            }
        }
        for (MessageRecord record : queued) {
            GroupStates.State state = present.get(record.physicalOffset());
            if (state != null && inQueue.containsKey(record.physicalOffset())) {
                boolean hasId = !property(record, MessageProperties.UNIQUE_KEY).isEmpty();
                addState(group, queued.size() > 1 ? placeOf(record) + ": " : "", state, hasId);
            }
        }
        GroupStates.State elsewhere = present.get(ELSEWHERE);
        if (elsewhere != null) {
            addState(group, "a copy of a record that this broker does not have: ", elsewhere, true);
        }
    }

    private void addState(String group, String subject, GroupStates.State state, boolean hasId) {
        if (state.kind() == Kind.CONSUMED && (search.isIncomplete() || !hasId)) {
            addPresent(Kind.UNKNOWN, group, subject + state.detail() + ", but its retries cannot be searched");
        } else {
            presentStates.add(new TraceEvent(
                    id, state.kind(), TraceEvent.NOW, group, subject + state.detail(), state.waitsFor()));
        }
    }

    private static String placeOf(MessageRecord record) {
        return "queue " + record.queueId() + ", offset " + record.queueOffset();
    }

    /** Returns the state if this is the last copy. */
    private GroupStates.State addCopy(String group, MessageRecord copy, boolean isRelease) {
        if (copy.topic().startsWith(Names.DEAD_LETTERS)) {
            boolean hasExpired = property(copy, FailureCause.PROPERTY).equals(TimeToLive.CAUSE);
            addPast(
                    copy,
                    Kind.DEAD,
                    copy.storeMillis(),
                    group,
                    "moved to " + copy.topic() + (hasExpired ? ", because it had expired" : ""));
            return states.ofDeadLetter(copy);
        }
        if (Parking.holdsWaitingMessages(copy.topic())) {
            addPast(copy, Kind.RETRIED, copy.storeMillis(), group, "sent back for retry " + copy.reconsumeTimes());
            return search.isWaiting(copy)
                    ? new GroupStates.State(
                            Kind.PENDING, "retry " + copy.reconsumeTimes() + " is due at " + search.dueTime(copy))
                    : new GroupStates.State(Kind.UNKNOWN, "its retry no longer waits here; a drain may have moved it");
        }
        if (!isRelease) {
            addPast(copy, Kind.RETRIED, copy.storeMillis(), group, "sent to " + copy.topic());
        }
        return states.of(group, topic, copy);
    }

    private void addPast(MessageRecord record, Kind kind, long millis, String group, String detail) {
        pastEvents
                .computeIfAbsent(record.physicalOffset(), _ -> new ArrayList<>())
                .add(new TraceEvent(id, kind, millis, group, detail));
    }

    private void addPresent(Kind kind, String group, String detail) {
        presentStates.add(new TraceEvent(id, kind, TraceEvent.NOW, group, detail));
    }

    private List<TraceEvent> events() {
        return Stream.concat(pastEvents.values().stream().flatMap(List::stream), presentStates.stream())
                .toList();
    }
}
