package io.pharos.broker.frontend.receive;

import io.pharos.broker.frontend.call.Brokers;
import io.pharos.broker.frontend.call.FrontEndCaller;
import io.pharos.broker.frontend.call.Handles;
import io.pharos.broker.frontend.call.Traces;
import io.pharos.broker.frontend.message.StoredMessages;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.frame.LentBody;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The messages of one pop on their way to a client. Those that do not reach it become visible again. */
public final class PoppedBatch {
    /** The most bytes of a response, except that its first message may have any size. */
    private static final long MAX_RESPONSE_BYTES = 8 << 20;

    /**
     * A client may be unable to receive a message of this size. It therefore has a response of its own, and a cancelled
     * call counts as its delivery attempt. In the end it becomes a dead letter, and no other message shares its fate.
     */
    private static final int LARGE_BODY_BYTES = 1 << 20;

    private final Brokers brokers;
    private final FrontEndCaller caller;
    private final Consumer<Handles.Receipt> onGiveBack;
    private final Reply reply;
    private final Runnable release;
    private final List<MessageRecord> records;
    private final List<Handles.Receipt> receipts;

    /** Whether the first message is large or cannot be converted, so that its delivery counts in any case. */
    private boolean firstCounts;

    /** Builds the response of a front end. */
    public interface Response<M> {
        /** How many bytes the client can be sent now. */
        long room();

        /** Converts a record. The result must own its bytes. */
        M convert(MessageRecord record);

        /** The size of the inflated body. */
        int bodyBytes(M message);

        /** Adds a message, and returns its size. {@code counts} is whether a lost response uses its attempt. */
        long add(M message, Handles.Receipt receipt, boolean counts);
    }

    /** {@link #deliver} or {@link #giveBack()} must follow. */
    public PoppedBatch(TopicPops pops, TopicPops.Found found, Consumer<Handles.Receipt> onGiveBack) {
        brokers = pops.brokers();
        caller = pops.caller();
        this.onGiveBack = onGiveBack;
        release = found.release();
        Reply popped = found.reply();
        LentBody lent = popped.lent();
        // A redelivered record is lent in pieces.
        boolean whole = lent != null
                && lent.parts().stream()
                        .allMatch(part -> MessageRecord.at(part, part.position(), part.limit()) != null);
        reply = whole ? popped : popped.owned();
        records = (whole && lent != null ? lent.parts() : List.of(reply.body()))
                .stream().flatMap(part -> Records.of(part).stream()).toList();
        receipts = records.stream().map(found.receiptOf()).toList();
    }

    /**
     * Adds the first messages to a response, as far as the client still waits and reads. Completes with their number.
     *
     * @param inflating converts compressed messages; the caller's event loop converts the others
     */
    public <M> CompletableFuture<Integer> deliver(Response<M> response, Traces traces, Executor inflating) {
        Executor executor = records.stream().anyMatch(StoredMessages::isCompressed) ? inflating : caller.eventLoop();
        return CompletableFuture.completedFuture(response)
                .thenApplyAsync(same -> fill(same, traces), executor)
                .whenComplete((count, failure) -> finish(count == null ? 0 : count));
    }

    /** Delivers none of the messages. */
    public void giveBack() {
        finish(0);
    }

    private <M> int fill(Response<M> response, Traces traces) {
        long room = Math.min(response.room(), MAX_RESPONSE_BYTES);
        int count = 0;
        for (; count < records.size() && room > 0 && caller.isOpen(); count++) {
            M message;
            try {
                message = response.convert(records.get(count));
            } catch (RuntimeException unconvertible) {
                if (count > 0) {
                    break;
                }
                firstCounts = true;
                throw unconvertible;
            }
            if (response.bodyBytes(message) >= LARGE_BODY_BYTES) {
                if (count > 0) {
                    break;
                }
                firstCounts = true;
                room = 0;
            }
            room -= response.add(message, receipts.get(count), firstCounts);
            traces.received(caller, receipts.get(count), records.get(count));
        }
        return count;
    }

    /** Gives back the messages after those that were delivered. */
    private void finish(int delivered) {
        release.run();
        LentBody lent = reply.lent();
        if (lent != null) {
            lent.release();
        }
        int kept = firstCounts ? 1 : delivered;
        new GiveBack(brokers, caller, onGiveBack, receipts.subList(kept, receipts.size()), false).run();
        caller.whenAborted(new GiveBack(brokers, caller, onGiveBack, receipts.subList(0, kept), firstCounts));
    }

    /** Keeps only the receipts, not the records. {@code counts} makes the delivery an attempt. */
    private record GiveBack(
            Brokers brokers,
            FrontEndCaller caller,
            Consumer<Handles.Receipt> onGiveBack,
            List<Handles.Receipt> receipts,
            boolean counts)
            implements Runnable {
        @Override
        public void run() {
            for (Handles.Receipt receipt : receipts) {
                onGiveBack.accept(receipt);
                CompletableFuture<Reply> unused = brokers.call(
                        caller.detached(),
                        receipt.brokerName(),
                        receipt.topic(),
                        new ChangeInvisibleTime(receipt.ack(), 0, !counts));
            }
        }
    }
}
