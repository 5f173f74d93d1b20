package io.pharos.client.producer;

import io.pharos.client.error.BrokerException;
import io.pharos.client.error.PharosException;
import io.pharos.client.error.TopicNotFoundException;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.internal.Arguments;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.Rpc;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.timer.CancelTimer;
import io.pharos.protocol.internal.timer.TimerNames;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Cancels timers by name, at the master of every broker group of their topic. Thread-safe. */
record TimerCancellations(ClientContext context, Masters masters, Rpc rpc) {
    /** Completes with whether a timer was pending. Fails with a {@link PharosException}. */
    CompletableFuture<Boolean> cancel(String topic, String name) {
        String problem = TimerNames.problem(name);
        Arguments.require(problem == null, String.valueOf(problem));
        CancelTimer request =
                new CancelTimer(Arguments.topic(context.namespace().wrap(topic)), name);
        return masters.route(request.topic()).thenCompose(route -> {
            Set<String> groups = TimerNames.groupsOf(route.source());
            if (groups.isEmpty()) {
                context.routes().refresh(request.topic());
                throw new TopicNotFoundException(request.topic());
            }
            return CancelTimer.inAll(groups, group -> cancelAt(group, request));
        });
    }

    private CompletableFuture<CancelTimer.Answer> cancelAt(String group, CancelTimer request) {
        return masters.find(request.topic(), group)
                .thenCompose(address -> rpc.callChecked(address, request, context.requestTimeout()))
                .handle((response, failure) -> {
                    if (response == null) {
                        context.routes().refresh(request.topic());
                        throw failureAt(group, failure instanceof CompletionException ? failure.getCause() : failure);
                    }
                    return CancelTimer.Answer.from(response.ext());
                });
    }

    private static PharosException failureAt(String group, @Nullable Throwable cause) {
        if (cause instanceof BrokerException refusal
                && refusal.code() != ResponseCode.SLAVE_NOT_AVAILABLE
                && SendFailure.of(refusal, 1) != SendFailure.TRANSIENT) {
            return refusal.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED
                    ? new BrokerException(
                            group, refusal.code(), "timer names need Pharos 1.5 or later; upgrade this broker")
                    : refusal;
        }
        return new UnavailableException(
                "the timer may still be pending on broker [" + group + "]; cancel it again once that runs, or"
                        + " after 'pharos broker remove " + group + "': "
                        + (cause == null ? "no response" : cause.getMessage()),
                cause);
    }
}
