package io.pharos.broker.consume.lite;

import io.pharos.broker.core.queue.QueueRead;
import io.pharos.broker.core.queue.ReadResult;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import io.pharos.store.Found;
import io.pharos.store.TagFilter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the offers of one pop through the store and the log: it reads their messages, then leases them. Runs on the loop. */
final class LiteDelivery {
    private static final Logger LOG = LoggerFactory.getLogger(LiteDelivery.class);

    /** A response ends with the message that exceeds it. */
    private static final int MAX_BYTES = 1 << 20;

    private final LiteContext context;
    private final LitePoll poll;
    private final LiteAllowance allowance;
    private final List<Progress> names = new ArrayList<>();
    private final CompletableFuture<LitePopped> result = new CompletableFuture<>();
    private int current;
    private int bytes;
    private @Nullable Throwable failure;

    /** How far an offer was read. */
    private static final class Progress {
        final Offer offer;
        final List<LitePopped.Delivery> found = new ArrayList<>();
        final List<Long> gone = new ArrayList<>();
        int examined;
        int expired;
        boolean stalled;
        boolean unreadable;
        boolean throttled;
        boolean leased;

        Progress(Offer offer) {
            this.offer = offer;
        }

        boolean hasNext() {
            return !stalled && examined < offer.candidates().size();
        }

        Offer.Candidate next() {
            return offer.candidates().get(examined);
        }
    }

    LiteDelivery(LiteContext context, LitePoll poll, List<Offer> offers, LiteAllowance allowance) {
        this.allowance = allowance;
        this.context = context;
        this.poll = poll;
        offers.forEach(offer -> names.add(new Progress(offer)));
    }

    /** Completes on the loop. It has no message if the names have changed meanwhile, and fails only if it has none. */
    CompletableFuture<LitePopped> start() {
        read();
        return result;
    }

    /** Whether a name could not be read or leased, so that it should not be tried again at once. */
    boolean hasStalled(int index) {
        return names.get(index).stalled;
    }

    boolean isUnreadable(int index) {
        return names.get(index).unreadable;
    }

    /** Whether a name has stalled at the group's limit on cold reads. */
    boolean isThrottled(int index) {
        return names.get(index).throttled;
    }

    private void read() {
        while (current < names.size() && bytes < MAX_BYTES) {
            Progress name = names.get(current);
            if (!name.hasNext()) {
                current++;
            } else if (!readNext(name)) {
                return;
            }
        }
        commit();
    }

    /** Returns false if it continues later, because the message is not in memory. */
    private boolean readNext(Progress name) {
        IndexEntry entry = name.next().entry();
        if (entry == null) {
            skip(name);
            return true;
        }
        QueueRead read = readOf(name, entry);
        try {
            ReadResult cached = context.source().readNow(read);
            if (cached != null) {
                accept(name, entry, cached);
                return true;
            }
            if (!allowance.takeCold()) {
                name.stalled = true;
                name.throttled = true;
                return true;
            }
            CompletableFuture<?> unused = context.source()
                    .read(read, context.setup().disk())
                    .whenCompleteAsync(
                            (cold, unreadable) -> {
                                allowance.settleCold(context.source(), read, cold);
                                if (cold == null) {
                                    stall(
                                            name,
                                            LiteContext.unreadable(
                                                    Objects.requireNonNullElse(unreadable.getCause(), unreadable)));
                                } else {
                                    accept(name, entry, cold);
                                }
                                read();
                            },
                            context.loop());
            return false;
        } catch (IOException unreadable) {
            stall(name, LiteContext.unreadable(unreadable));
        } catch (RuntimeException refused) {
            stall(name, refused);
        }
        return true;
    }

    /** A message does not expire while its lease lasts, or once it has used up its retries. */
    private QueueRead readOf(Progress name, IndexEntry entry) {
        Offer offer = name.offer;
        QueueRead read =
                new QueueRead(offer.key().topic(), entry.queueId(), entry.queueOffset(), 1, MAX_BYTES, TagFilter.ALL);
        LiteLease lease = offer.lease();
        boolean isHeld = lease != null
                && name.next().offset() < offer.cursor()
                && lease.visibleAt() > context.clock().wallMillis();
        return isHeld || offer.exhausted() ? read : read.receivedBy(offer.key().group(), entry.queueOffset() + 1);
    }

    private void accept(Progress name, IndexEntry entry, ReadResult read) {
        MessageRecord record =
                read.messages() == 0 ? null : Records.of(read.buffers().get(0)).get(0);
        String wanted = name.offer.key().name();
        if (record != null
                && record.queueOffset() == entry.queueOffset()
                && wanted.equals(MessageProperties.get(record.properties(), LiteTopics.PROPERTY))) {
            name.found.add(new LitePopped.Delivery(
                    wanted, name.next().offset(), name.next().retries(), record, read));
            name.examined++;
            bytes += record.size();
            return;
        }
        read.release();
        boolean isReadable = read.status() != Found.Status.OFFSET_OVERFLOW_ONE
                && read.status() != Found.Status.OFFSET_OVERFLOW_BADLY
                && entry.queueOffset() < read.max();
        if (isReadable) {
            boolean hasExpired = read.status() == Found.Status.NO_MATCHED_MESSAGE
                    && context.source().mayExpire(name.offer.key().topic());
            name.expired += hasExpired ? 1 : 0;
            skip(name);
        } else {
            // A record is confirmed a moment before its queue shows it.
            name.stalled = true;
        }
    }

    private static void skip(Progress name) {
        if (name.next().offset() < name.offer.cursor()) {
            name.gone.add(name.next().offset());
        }
        name.examined++;
    }

    private void stall(Progress name, Throwable cause) {
        name.stalled = true;
        name.unreadable = true;
        failure = cause;
    }

    private void commit() {
        long popTime = context.clock().wallMillis();
        for (Progress name : names) {
            LiteLease lease = name.offer.lease();
            popTime = lease == null ? popTime : Math.max(popTime, lease.popTime() + 1);
        }
        LiteChange.Hold hold =
                new LiteChange.Hold(popTime, popTime + poll.request().invisibleMillis(), poll.attempt());
        boolean wanted = poll.isWanted();
        CompletableFuture<?>[] changes = names.stream()
                .filter(name -> wanted && name.examined > 0)
                .map(name -> commit(name, hold).whenComplete((done, refusal) -> name.stalled |= refusal != null))
                .toArray(CompletableFuture<?>[]::new);
        context.log().flush();
        CompletableFuture<?> unused = CompletableFuture.allOf(changes)
                .whenCompleteAsync((done, refusal) -> finish(hold, refusal), context.loop());
    }

    private CompletableFuture<?> commit(Progress name, LiteChange.Hold hold) {
        Offer offer = name.offer;
        for (LiteLease.Slot slot : offer.blocked()) {
            long popTime = Objects.requireNonNull(offer.lease()).popTime();
            CompletableFuture<Boolean> unused = context.log()
                    .add(new LiteChange.Extend(
                            offer.key(), slot.offset(), popTime, slot.visibleAt(), true, slot.visibleAt()));
        }
        return offer.exhausted() && !name.found.isEmpty() ? deadLetter(name) : lease(name, hold);
    }

    private CompletableFuture<?> lease(Progress name, LiteChange.Hold hold) {
        Offer offer = name.offer;
        long to = Math.max(
                offer.cursor(), offer.candidates().get(name.examined - 1).offset() + 1);
        List<Long> offsets =
                name.found.stream().map(LitePopped.Delivery::offset).toList();
        long deleted = name.gone.size()
                - name.expired
                + to
                - offer.cursor()
                - offsets.stream().filter(offset -> offset >= offer.cursor()).count();
        return context.log()
                .add(new LiteChange.Deliver(
                        offer.key(), offer.generation(), offer.cursor(), to, offsets, name.gone, hold))
                .thenAccept(applied -> {
                    name.leased = applied;
                    if (applied && deleted > 0) {
                        reportDeleted(offer.key(), deleted);
                    }
                });
    }

    private void reportDeleted(LiteChange.Key key, long count) {
        context.setup().meters().skipped().accept(key.topic(), count);
        if (context.setup().logLimiter().allows()) {
            LOG.warn(
                    "messages of a lite topic were deleted before their delivery group=[{}] topic=[{}] name=[{}] count=[{}]",
                    key.group(),
                    key.topic(),
                    key.name(),
                    count);
        }
    }

    private CompletableFuture<?> deadLetter(Progress name) {
        LitePopped.Delivery dead = name.found.get(0);
        LiteChange.Key key = name.offer.key();
        long popTime = Objects.requireNonNull(name.offer.lease()).popTime();
        return CompletableFuture.completedFuture(dead.record().physicalOffset())
                .thenCompose(offset -> context.rules()
                        .deadLetter(key.group(), offset, poll.consumer().host()))
                .thenCompose(copied -> context.log().commit(new LiteChange.Drop(key, dead.offset(), popTime)))
                .thenRun(() -> context.rules().attempts().ended(name.offer.keyOf(dead.offset()), popTime));
    }

    private void finish(LiteChange.Hold hold, @Nullable Throwable refusal) {
        List<LitePopped.Delivery> deliveries = new ArrayList<>();
        for (Progress name : names) {
            if (name.leased) {
                deliveries.addAll(name.found);
                name.found.stream()
                        .filter(message -> message.retries() >= name.offer.maxRetries())
                        .forEach(message -> context.rules()
                                .attempts()
                                .deliveredLast(
                                        name.offer.keyOf(message.offset()),
                                        poll.holder(),
                                        hold.popTime(),
                                        poll.request().invisibleMillis()));
            } else {
                name.found.forEach(unused -> unused.read().release());
            }
        }
        Throwable cause = refusal == null ? failure : refusal;
        if (deliveries.isEmpty() && cause != null) {
            result.completeExceptionally(cause);
        } else {
            result.complete(new LitePopped(hold.popTime(), deliveries));
        }
    }
}
