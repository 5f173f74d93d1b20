package io.pharos.broker.consume.lite;

import io.pharos.broker.core.queue.QueueRead;
import io.pharos.broker.core.queue.QueueSource;
import io.pharos.broker.core.queue.ReadPacer;
import io.pharos.broker.core.queue.ReadPacer.Unit;
import io.pharos.broker.core.queue.ReadPermit;
import io.pharos.broker.core.queue.ReadResult;
import io.pharos.store.QueueName;
import org.jspecify.annotations.Nullable;

/** What one lite pop may deliver within the rates of its consumer group. Runs on the loop. */
final class LiteAllowance {
    private final @Nullable ReadPacer pacer;
    private boolean asked;
    private int taken;

    /** {@code pacer} is null if no rate applies. */
    LiteAllowance(@Nullable ReadPacer pacer) {
        this.pacer = pacer;
    }

    /** The most messages that the pop may deliver; 0 if it must wait for its turn. Only the first call takes any. */
    int take(int wanted) {
        if (!asked) {
            asked = true;
            taken = pacer == null ? wanted : pacer.take(Unit.MESSAGES, wanted);
        }
        return taken;
    }

    boolean isRefused() {
        return asked && taken == 0;
    }

    /** To be called once, at the end of the pop. */
    void settle(int delivered) {
        if (pacer != null) {
            pacer.settle(Unit.MESSAGES, taken, delivered);
        }
    }

    /** Takes one byte for a message that is not in memory. Returns false if the group must wait. */
    boolean takeCold() {
        return pacer == null || pacer.take(Unit.COLD_BYTES, 1) > 0;
    }

    /** Charges the size of the message after {@link #takeCold}. */
    void settleCold(QueueSource source, QueueRead read, @Nullable ReadResult result) {
        if (pacer != null && pacer.limits(Unit.COLD_BYTES)) {
            QueueName queue = new QueueName(read.topic(), read.queueId());
            pacer.settle(
                    Unit.COLD_BYTES,
                    1,
                    result != null && ReadPermit.isCold(source, queue, read.offset()) ? result.bytes() : 0);
        }
    }
}
