package io.pharos.broker.consume.lite;

import io.pharos.base.Clock;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.queue.LongPolls;
import io.pharos.broker.core.queue.QueueSource;
import io.pharos.broker.core.statelog.StateWriter;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import java.util.concurrent.Executor;

/**
 * The parts that the services of lite topics share.
 *
 * @param memory counts the bytes of cursors, leases and subscriptions
 */
record LiteContext(
        LiteState state,
        LiteLog log,
        StateWriter writer,
        LongPolls polls,
        LiteRules rules,
        LiteService.Setup setup,
        MemoryAccount memory) {
    QueueSource source() {
        return polls.source();
    }

    Clock clock() {
        return setup.clock();
    }

    Executor loop() {
        return setup.loop();
    }

    static RequestFailed unreadable(Throwable failure) {
        return new RequestFailed(ResponseCode.SYSTEM_ERROR, "the store cannot be read: " + failure.getMessage());
    }
}
