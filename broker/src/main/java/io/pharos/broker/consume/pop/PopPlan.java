package io.pharos.broker.consume.pop;

import io.pharos.broker.consume.pop.Attempts.Verdict;
import io.pharos.broker.core.queue.QueueRead;
import io.pharos.broker.core.queue.ReadPacer;
import io.pharos.broker.core.queue.ReadPermit;
import io.pharos.broker.core.queue.ReadResult;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import io.pharos.store.MessageStore;
import io.pharos.store.QueueName;
import io.pharos.store.TagFilter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Selects the messages of one pop and leases them. Used by one thread at a time. */
final class PopPlan {
    static final int MAX_BYTES = 1024 * 1024;

    /** A dead letter that could not be stored is tried again after this time. */
    private static final long DEAD_LETTER_LEASE_MILLIS = 30_000;

    private final PopContext context;
    private final Poll poll;
    private final SuspectGate gate;
    private final int maxRetries;
    private final ThreadKind thread;
    private final Runnable wakeUp;
    private final @Nullable ReadPacer pacer;
    private final long nowMillis;
    private final List<Part> parts = new ArrayList<>();
    private final List<ReadResult> reads = new ArrayList<>();
    private final Map<KeyQueue, Admitted> admitted = new LinkedHashMap<>();
    private int maxMessages;
    private long popTime;
    private int messages;
    private int bytes;
    private long remaining;
    private @Nullable ThreadKind needed;
    private boolean throttled;
    private volatile @Nullable Throwable logFailure;

    /**
     * Messages of one queue that one change leases.
     *
     * @param to the cursor after new messages; -1 for redelivered ones
     */
    private record Part(GroupQueue key, PopQueue queue, PopQueue.Offer offer, long to, List<Popped.Delivery> messages) {
        List<Long> offsets() {
            return messages.stream()
                    .map(message -> message.record().queueOffset())
                    .toList();
        }
    }

    /** The first deliveries from one queue whose keys have had their turn. */
    private record Admitted(PendingKeys index, KeyQueue queue, List<Popped.Delivery> messages, List<Long> offsets) {
        void giveBack() {
            messages.stream()
                    .filter(message -> message.runStart() < 0)
                    .forEach(message ->
                            index.turns.giveBack(queue.message(message.record().queueOffset())));
        }
    }

    /** {@code wakeUp} is called when a queue may offer messages again. {@code pacer} is null without a group quota. */
    PopPlan(
            PopContext context,
            Poll poll,
            int maxMessages,
            ThreadKind thread,
            Runnable wakeUp,
            @Nullable ReadPacer pacer) {
        this.maxMessages = maxMessages;
        this.pacer = pacer;
        this.context = context;
        this.poll = poll;
        gate = new SuspectGate(context, poll);
        maxRetries = context.rules().maxRetries(poll.request().group());
        this.thread = thread;
        this.wakeUp = wakeUp;
        nowMillis = context.setup().clock().wallMillis();
        popTime = nowMillis;
    }

    SuspectGate gate() {
        return gate;
    }

    boolean isEmpty() {
        return messages == 0;
    }

    boolean isFull() {
        return messages >= maxMessages || bytes >= MAX_BYTES;
    }

    /** Whether the group's quota has held messages back. */
    boolean isThrottled() {
        return throttled;
    }

    /** Whether the queues that were added may have messages that this plan does not deliver. */
    boolean hasLeftMessages() {
        return needed != null || remaining > 0 || throttled;
    }

    /** Where a further attempt may find more; null if the queues have nothing more. */
    @Nullable
    ThreadKind needed() {
        return needed;
    }

    /** Why a change of this plan was not stored; null if none has failed so far. */
    @Nullable
    Throwable logFailure() {
        return logFailure;
    }

    /** How many more messages it takes. */
    int room() {
        return maxMessages - messages;
    }

    /** The most messages of one key. Without retries, a lost run could use the only attempts of messages that never ran. */
    int maxRun() {
        return maxRetries == 0
                ? 1
                : PopMode.of(context.rules().settingsOf(poll.request().group()))
                        .maxRunFor(poll.holder().runs());
    }

    @Nullable
    ReadPacer pacer() {
        return pacer;
    }

    /** The offsets that it has selected from a queue. */
    List<Long> offsetsIn(GroupQueue key) {
        return parts.stream()
                .filter(part -> part.key.equals(key))
                .flatMap(part -> part.offsets().stream())
                .toList();
    }

    /** A further attempt may find more. */
    void tryAgain() {
        needed = needed == null ? thread : needed;
    }

    void addRemaining(long count) {
        remaining += count;
    }

    /** Whether this thread may evaluate the pop's filter. If not, a further attempt is needed. */
    boolean mayFilter() {
        boolean may = poll.filter().sql() == null || thread.allows(ThreadKind.FILTER);
        needed = may ? needed : ThreadKind.FILTER;
        return may;
    }

    TagFilter filterFor(GroupQueue key) {
        return poll.filter().forRead(key.topic(), context.setup().filters());
    }

    /** Adds a first delivery that an index has admitted, and gives it back to the index unless it gets a lease. */
    void addAdmitted(PendingKeys index, KeyQueue queue, MessageRecord record, long runStart) {
        Admitted part = admitted.computeIfAbsent(
                queue, same -> new Admitted(index, queue, new ArrayList<>(), new ArrayList<>()));
        part.messages.add(new Popped.Delivery(queue.name, record, 0, runStart));
        part.offsets.add(record.queueOffset());
        messages++;
        bytes += record.size();
    }

    /** Adds a queue's expired messages, or else its new ones. */
    void add(GroupQueue key, PopQueue queue, boolean mayLeaseNew, RetryTurns turns) throws IOException {
        queue.setPoppedInOrder(poll.request().ordered());
        queue.used(context.setup().clock().monotonicNanos());
        // Each retry needs a read of its own, so a bulk pop gets no more of them from a queue than an ordinary one.
        int room = Math.min(maxMessages - messages, PopMessage.MAX_MESSAGES);
        PopQueue.Offer offer = queue.offer(nowMillis, room, poll.request().ordered(), poll.attemptHash());
        if (!offer.due().isEmpty()) {
            offer = withoutDeleted(key, queue, offer, room);
        }
        if (offer.due().size() == room) {
            // Further retries may be due, and new messages must not overtake them.
            maxMessages = messages + room;
        }
        if (!offer.due().isEmpty()) {
            addDue(key, queue, offer, poll.request().ordered());
        }
        if (offer.next() >= 0 && mayLeaseNew && !isFull() && gate.admitsOthers()) {
            addNew(key, queue, offer, turns);
        }
    }

    /** Ends all leases of messages that retention has deleted. They would hold the group's offset, and hide the retries after them. */
    private PopQueue.Offer withoutDeleted(GroupQueue key, PopQueue queue, PopQueue.Offer offer, int room)
            throws IOException {
        long min = context.source().minOffset(key.topic(), key.queueId());
        if (queue.position().consumed() >= min) {
            return offer;
        }
        Map<Long, List<Long>> deleted = queue.leasedByPopTime(0, min);
        int count = deleted.values().stream().mapToInt(List::size).sum();
        PopQueue.Offer all = queue.offer(nowMillis, room + count, poll.request().ordered(), poll.attemptHash());
        deleted.forEach((time, offsets) -> submit(queue, all, new PopChange.Ack(key, offsets, time), true));
        List<Lease> due = all.due().stream()
                .filter(lease -> lease.offset() >= min)
                .limit(room)
                .toList();
        return new PopQueue.Offer(due, all.repeated(), all.next(), all.generation());
    }

    /** Adds the expired messages of a queue that have their key's turn. */
    void addDue(PendingKeys index, KeyQueue queue) throws IOException {
        queue.state.used(context.setup().clock().monotonicNanos());
        PopQueue.Offer offer = index.offerDue(queue, nowMillis, Math.min(room(), PopMessage.MAX_MESSAGES));
        if (offer.due().isEmpty()) {
            return;
        }
        long min = context.source().minOffset(queue.name.topic(), queue.name.queueId());
        if (offer.due().get(0).offset() < min) {
            endLeases(index, queue, 0, min);
            tryAgain();
        } else {
            offer.due().forEach(lease -> withdrawRunAfter(index, queue, lease));
            addDue(queue.name, queue.state, offer, false);
        }
    }

    /** The messages after a failed one have not run, so their receipts end, and their deliveries do not count. */
    private void withdrawRunAfter(PendingKeys index, KeyQueue queue, Lease failed) {
        for (long message : index.turns.endRun(queue.message(failed.offset()))) {
            queue.state.markUntracked(KeyQueue.offsetOf(message));
            submit(
                    new PopChange.Extend(queue.name, KeyQueue.offsetOf(message), failed.popTime(), nowMillis, true),
                    () -> {});
        }
    }

    /** Ends the leases of messages that are gone, from one offset to before another, and frees their keys at once. */
    void endLeases(PendingKeys index, KeyQueue queue, long from, long to) {
        if (queue.state.nextLeased(from) < to) {
            queue.state.leasedByPopTime(from, to).forEach((time, offsets) -> {
                submit(new PopChange.Ack(queue.name, offsets, time), index::markOutdated);
                offsets.forEach(offset -> index.turns.finish(queue.message(offset)));
            });
        }
    }

    private void addDue(GroupQueue key, PopQueue queue, PopQueue.Offer offer, boolean ordered) throws IOException {

        List<Popped.Delivery> again = new ArrayList<>();
        boolean isOrderedRetry = ordered && !offer.repeated();
        if (isOrderedRetry
                && !queue.changeBlockedLeases(blocked -> submit(queue, offer, uncount(key, blocked), false))) {
            return;
        }
        for (Lease lease : offer.due()) {
            boolean wasBlocked =
                    isOrderedRetry && lease.offset() > offer.due().get(0).offset();
            int retries = offer.repeated() || wasBlocked ? Math.max(0, lease.attempts() - 1) : lease.attempts();
            Verdict verdict = offer.repeated()
                    ? Verdict.DELIVER
                    : gate.judge(key, lease, retries - maxRetries, isEmpty() && again.isEmpty());
            if (verdict == Verdict.WAIT) {
                if (ordered) {
                    break;
                }
                continue;
            }
            ReadResult found = bytes < MAX_BYTES ? readLeased(key, queue, offer, lease, verdict) : null;
            if (found == null) {
                break;
            }
            MessageRecord record = recordAt(found, lease.offset());
            if (record == null) {
                // The message has expired or was dropped, or it is corrupt.
                submit(queue, offer, new PopChange.Ack(key, List.of(lease.offset()), lease.popTime()), true);
                continue;
            }

            if (verdict == Verdict.DEAD_LETTER && !queue.pollRefusedDeadLetter(lease.offset())) {
                if (again.isEmpty() || !ordered) {
                    deadLetter(key, queue, offer, lease, record.physicalOffset());
                    tryAgain();
                }
            } else if (verdict != Verdict.DELIVER_ALONE || gate.tryStartAlone(key, lease)) {
                if (retries > maxRetries && verdict != Verdict.DEAD_LETTER && !offer.repeated()) {
                    submit(queue, offer, uncount(key, lease), false);
                    retries--;
                }
                again.add(new Popped.Delivery(key, record, retries));
                popTime = Math.max(popTime, lease.popTime() + 1);
                bytes += record.size();
                maxMessages = verdict == Verdict.DELIVER_ALONE ? 1 : maxMessages;
            }
            if (verdict == Verdict.DELIVER_ALONE || (ordered && verdict == Verdict.DEAD_LETTER)) {
                break;
            }
        }
        if (!again.isEmpty()) {
            parts.add(new Part(key, queue, offer, -1, again));
            messages += again.size();
        }
    }

    /**
     * Lanes decide only on new messages, and a leased one belongs to its group. A repeated attempt gets messages that the quota has counted
     * already. Its messages do not expire, and neither does one that has used up its retries.
     */
    private @Nullable ReadResult readLeased(
            GroupQueue key, PopQueue queue, PopQueue.Offer offer, Lease lease, Verdict verdict) throws IOException {
        long offset = lease.offset();
        boolean isSpared = offer.repeated() || (verdict == Verdict.DEAD_LETTER && !queue.hasRefusedDeadLetter(offset));
        return read(
                key,
                offset,
                1,
                TagFilter.ALL,
                offer.repeated() ? null : pacer,
                read -> isSpared ? read : read.receivedBy(key.group(), offset + 1));
    }

    private static @Nullable MessageRecord recordAt(ReadResult found, long offset) {
        MessageRecord first = found.messages() == 0
                ? null
                : Records.of(found.buffers().get(0)).get(0);
        return first != null && first.queueOffset() == offset ? first : null;
    }

    /** Takes the last delivery off the count, as for the messages after the one that has blocked an ordered consumer. */
    private static PopChange.Extend uncount(GroupQueue key, Lease lease) {
        return new PopChange.Extend(key, lease.offset(), lease.popTime(), lease.visibleAt(), true);
    }

    private void addNew(GroupQueue key, PopQueue queue, PopQueue.Offer offer, RetryTurns turns) throws IOException {
        long max = context.source().maxOffset(key.topic(), key.queueId());
        Predicate<MessageRecord> blocked =
                offer.next() < max && mayFilter() ? turns.blockedIn(key, offer.next()) : null;
        if (blocked == null) {
            return;
        }
        TagFilter filter = filterFor(key);
        ReadResult found = readNew(key, offer.next(), maxMessages - messages, filter, Long.MAX_VALUE, false);
        if (found == null || found.next() <= offer.next()) {
            return;
        }
        if (found.messages() == 0) {
            remaining += found.max() - found.next();
            PopChange.Deliver skip =
                    new PopChange.Deliver(key, offer.next(), found.next(), List.of(), PopChange.Terms.NONE);
            submit(queue, offer, skip, false);
            if (found.next() < found.max() && needed == null) {
                needed = thread;
            }
            return;
        }
        List<Popped.Delivery> fresh = new ArrayList<>(found.messages());
        long next = offer.next();
        long end = max;
        while (found != null && found.messages() > 0) {
            next = take(key, found, fresh, blocked);
            end = found.max();
            found = next < found.next() ? null : readOn(key, found, filter);
        }
        remaining += end - next;
        if (!fresh.isEmpty()) {
            parts.add(new Part(key, queue, offer, next, fresh));
        }
    }

    /** Adds the messages of a read until the pop has its number, or one is blocked. Returns the offset after them. */
    private long take(GroupQueue key, ReadResult found, List<Popped.Delivery> fresh, Predicate<MessageRecord> blocked) {
        for (ByteBuffer buffer : found.buffers()) {
            for (MessageRecord record : Records.of(buffer)) {
                if (messages == maxMessages || blocked.test(record)) {
                    return record.queueOffset();
                }
                fresh.add(new Popped.Delivery(key, record, 0));
                messages++;
                bytes += record.size();
            }
        }
        return found.next();
    }

    /**
     * Continues a bulk pop after a read, which the store limits to a few messages. Null if the pop ends here. A filter may
     * scan many entries for each message, and a quota grants one read at a time, so neither continues. A read of a single
     * message can mean that the store is short of memory for unpacking batches.
     */
    private @Nullable ReadResult readOn(GroupQueue key, ReadResult last, TagFilter filter) {
        boolean mayContinue =
                poll.bulkMessages() > 0 && filter.equals(TagFilter.ALL) && pacer == null && last.messages() > 1;
        if (!mayContinue || isFull() || last.next() >= last.max()) {
            return null;
        }
        // The store lifts its limits on the number of messages only for a read by size, which may return too many.
        long expectedBytes = (long) (maxMessages - messages) * last.bytes() / last.messages();
        int maxBytes = (int) Math.min(expectedBytes, MAX_BYTES - bytes);
        try {
            return read(new QueueRead(
                            key.topic(), key.queueId(), last.next(), MessageStore.NO_COUNT_LIMIT, maxBytes, filter)
                    .by(key.group(), poll.request().ordered())
                    .receivedBy(key.group(), Long.MAX_VALUE));
        } catch (IOException unreadable) {
            // The messages before it are delivered. The next pop starts here, and reports the failure.
            return null;
        }
    }

    /** Null if this thread may not wait for the disk, or if the group must wait for its quota. No message from {@code end} on expires. */
    @Nullable
    ReadResult readNew(GroupQueue key, long offset, int max, TagFilter filter, long end, boolean byKey)
            throws IOException {
        return read(
                key,
                offset,
                max,
                filter,
                pacer,
                read -> read.by(key.group(), poll.request().ordered())
                        .selectedByKey(byKey)
                        .receivedBy(key.group(), end));
    }

    private @Nullable ReadResult read(
            GroupQueue key,
            long offset,
            int max,
            TagFilter filter,
            @Nullable ReadPacer limits,
            UnaryOperator<QueueRead> purpose)
            throws IOException {
        ReadPermit permit =
                ReadPermit.take(limits, context.source(), new QueueName(key.topic(), key.queueId()), offset, max);
        if (permit == null) {
            throttled = true;
            return null;
        }
        QueueRead read = new QueueRead(
                key.topic(),
                key.queueId(),
                offset,
                Math.min(max, permit.maxMessages()),
                Math.min(MAX_BYTES, permit.maxBytes()),
                filter);
        ReadResult found = null;
        try {
            found = read(purpose.apply(read));
            return found;
        } finally {
            permit.settle(found);
        }
    }

    @Nullable
    ReadResult read(QueueRead read) throws IOException {
        ReadResult found = thread.allows(ThreadKind.DISK)
                ? context.source().readBlocking(read)
                : context.source().readNow(read);
        if (found != null) {
            reads.add(found);
        } else if (needed != ThreadKind.FILTER) {
            needed = ThreadKind.DISK;
        }
        return found;
    }

    /** The broker leases the message itself, so a crash can repeat the dead letter but not lose it. */
    private void deadLetter(GroupQueue key, PopQueue queue, PopQueue.Offer offer, Lease lease, long physicalOffset) {
        long ownPopTime = Math.max(nowMillis, lease.popTime() + 1);
        List<Long> offsets = List.of(lease.offset());
        PopChange.Terms terms = new PopChange.Terms(ownPopTime, nowMillis + DEAD_LETTER_LEASE_MILLIS, 0);
        String host = poll.consumer().host();
        context.attempts().givenUp(new Attempts.Key(key, lease.offset()), lease.popTime());
        CompletableFuture<Boolean> leased =
                reserve(queue, offer, new PopChange.Redeliver(key, offsets, nowMillis, false, terms));
        new PendingLetter(context, key, queue, lease.offset(), ownPopTime, wakeUp)
                .store(leased, physicalOffset, host, nowMillis);
    }

    /** Adds a change that reserves nothing. */
    void submit(PopChange change, Runnable unlessApplied) {
        CompletableFuture<?> unused = context.log().add(change).whenComplete((applied, failure) -> {
            if (failure != null) {
                logFailure = failure;
            }
            if (failure != null || !applied) {
                unlessApplied.run();
            }
        });
    }

    private void submit(PopQueue queue, PopQueue.Offer offer, PopChange.OfQueue change, boolean wakes) {
        CompletableFuture<Boolean> applied = reserve(queue, offer, change);
        if (wakes) {
            CompletableFuture<Void> unused = applied.thenRun(wakeUp);
        }
    }

    private CompletableFuture<Boolean> reserve(PopQueue queue, PopQueue.Offer offer, PopChange.OfQueue change) {
        queue.reserve(change, offer);
        return context.log().add(change).whenComplete((applied, failure) -> {
            queue.release(change, offer, failure == null && applied);
            if (failure != null) {
                logFailure = failure;
            } else if (!applied) {
                wakeUp.run();
            }
        });
    }

    /** Ends a plan that delivers nothing. */
    void abandon() {
        admitted.values().forEach(Admitted::giveBack);
        reads.forEach(ReadResult::release);
        context.log().flush();
    }

    /** Leases the messages. The result lacks those that a concurrent change took, and may be empty. */
    CompletableFuture<Popped> commit() {
        PopChange.Terms terms =
                new PopChange.Terms(popTime, popTime + poll.request().invisibleMillis(), poll.attemptHash());
        context.pendingLeases().addAndGet(messages);
        List<Popped.Delivery> delivered = new ArrayList<>(messages);
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (Part part : parts) {
            PopChange.OfQueue change = part.to < 0
                    ? new PopChange.Redeliver(part.key, part.offsets(), nowMillis, part.offer.repeated(), terms)
                    : new PopChange.Deliver(part.key, part.offer.next(), part.to, part.offsets(), terms);
            all = all.thenAcceptBoth(reserve(part.queue, part.offer, change), (earlier, applied) -> {
                if (applied) {
                    delivered.addAll(part.messages);
                }
            });
        }
        for (Admitted part : admitted.values()) {
            all = all.thenAcceptBoth(take(part, terms), (earlier, applied) -> {
                if (applied) {
                    delivered.addAll(part.messages);
                }
            });
        }
        context.log().flushDirectly();
        return all.whenComplete((done, failure) -> {
                    context.pendingLeases().addAndGet(-messages);
                    gate.delivered(delivered, popTime, maxRetries);
                    if (failure != null || delivered.isEmpty()) {
                        reads.forEach(ReadResult::release);
                    }
                })
                .thenApply(done -> admitted.isEmpty()
                        ? new Popped(popTime, delivered, remaining, reads)
                        : Popped.sorted(popTime, delivered, remaining, reads));
    }

    private CompletableFuture<Boolean> take(Admitted part, PopChange.Terms terms) {
        PopQueue state = part.queue.state;
        Collections.sort(part.offsets);
        PopChange.Take change =
                new PopChange.Take(part.queue.name, state.position().cursor(), part.offsets, terms);
        return reserve(state, PopQueue.Offer.NONE, change).whenComplete((applied, failure) -> {
            if (failure != null || !applied) {
                part.giveBack();
                part.index.wakeUp();
            }
        });
    }
}
