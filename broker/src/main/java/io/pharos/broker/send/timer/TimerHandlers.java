package io.pharos.broker.send.timer;

import io.pharos.protocol.broker.RecallMessage;
import io.pharos.protocol.extension.ListTimers;
import io.pharos.protocol.extension.RemoveTimers;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RequestTable;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Who;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** The remoting requests about timed messages. */
final class TimerHandlers {
    private final Timers timers;
    private final BooleanSupplier writable;

    /**
     * Creates the handlers.
     *
     * @param writable whether the broker's permission allows sends
     */
    TimerHandlers(Timers timers, BooleanSupplier writable) {
        this.timers = timers;
        this.writable = writable;
    }

    /** Registers the handlers. */
    void enter(RequestTable.Builder table, Executor admin) {
        table.onEventLoop(
                        RecallMessage.SPEC,
                        (request, exchange) -> timers.recall(request.topic(), request.handle())
                                .thenApply(key -> Reply.ok(
                                        ExtFields.builder().put("msgId", key).build())))
                .on(
                        admin,
                        ListTimers.SPEC,
                        Handler.answering(
                                (request, exchange) -> Reply.ok(ListTimers.encodePage(timers.list(request.from())))))
                .on(admin, RemoveTimers.SPEC, this::remove);
    }

    private CompletionStage<Reply> remove(RemoveTimers request, Exchange exchange) {
        if (writable.getAsBoolean()) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "timed messages can be removed only while the broker is read-only; use 'pharos drain --handover'");
        }
        Who caller = Who.of(exchange);
        return timers.remove(request.keys()).thenApply(count -> {
            if (count > 0) {
                Audit.changed("timed messages removed", count + " messages", caller, "pending", "removed");
            }
            return Reply.OK;
        });
    }
}
