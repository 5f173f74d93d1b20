package io.pharos.broker.consume.pop;

import io.pharos.broker.consume.pop.Attempts.Verdict;
import io.pharos.protocol.internal.pop.GetPopConsumers;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies {@link Attempts} to the plan of one pop. Used by one thread at a time. */
final class SuspectGate {
    private final PopContext context;
    private final Poll poll;
    private @Nullable Boolean isBusy;
    private boolean hasWithheld;

    SuspectGate(PopContext context, Poll poll) {
        this.context = context;
        this.poll = poll;
    }

    /** Whether it has kept messages from this consumer that another one may get. */
    boolean hasWithheld() {
        return hasWithheld;
    }

    /** Whether the consumer may get messages that are no suspects. */
    boolean admitsOthers() {
        boolean admits = context.attempts().admitsOthers(poll.request().group(), poll.holder());
        hasWithheld |= !admits;
        return admits;
    }

    /**
     * Judges a message that is due.
     *
     * @param excess by how many retries its delivery would exceed the limit
     * @param isFirst whether the response has no message yet
     */
    Verdict judge(GroupQueue queue, Lease lease, int excess, boolean isFirst) {
        Verdict verdict = excess > 0 ? Verdict.DEAD_LETTER : Verdict.DELIVER;
        if (excess == 1) {
            verdict = context.attempts()
                    .judge(
                            new Attempts.Key(queue, lease.offset()),
                            lease.popTime(),
                            presumedHolder(queue),
                            () -> isBusy(queue));
        }
        if ((verdict == Verdict.DELIVER && !admitsOthers()) || (verdict == Verdict.DELIVER_ALONE && !isFirst)) {
            verdict = Verdict.WAIT;
        }
        hasWithheld |= verdict == Verdict.WAIT;
        return verdict;
    }

    /** After a restart, the pops of Apache RocketMQ's push consumer arrive before the heartbeat that says what it is. */
    private Holder presumedHolder(GroupQueue queue) {
        Holder holder = poll.holder();
        return holder.isAnonymous() && context.rules().assignsPop(queue.group(), queue.topic())
                ? new Holder(holder.id(), Holder.Kind.PUSH, holder.runs(), holder.connection())
                : holder;
    }

    private boolean isBusy(GroupQueue queue) {
        if (isBusy == null) {
            int holder = GetPopConsumers.holderOf(poll.holder().id());
            long nowMillis = context.setup().clock().wallMillis();
            isBusy = context.state().of(queue.groupTopic()).values().stream()
                    .anyMatch(state -> state.isAnyHeldBy(holder, nowMillis));
        }
        return isBusy;
    }

    boolean tryStartAlone(GroupQueue queue, Lease lease) {
        return context.attempts().tryStartAlone(new Attempts.Key(queue, lease.offset()), poll.holder());
    }

    /** Notes the last attempts among the leased messages. */
    void delivered(List<Popped.Delivery> messages, long popTime, int maxRetries) {
        for (Popped.Delivery message : messages) {
            if (message.retries() >= maxRetries) {
                context.attempts()
                        .deliveredLast(
                                new Attempts.Key(
                                        message.queue(), message.record().queueOffset()),
                                poll.holder(),
                                popTime,
                                poll.request().invisibleMillis());
            }
        }
    }
}
