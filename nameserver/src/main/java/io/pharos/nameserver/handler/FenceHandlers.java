package io.pharos.nameserver.handler;

import io.pharos.nameserver.fence.Fencing;
import io.pharos.protocol.extension.FenceDecision;
import io.pharos.protocol.extension.LiftFence;
import io.pharos.protocol.extension.SetFence;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.namesrv.AddWritePermission;
import io.pharos.protocol.namesrv.WipeWritePermission;
import io.pharos.remoting.Exchange;
import io.pharos.server.access.Who;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/** Handles requests that stop and allow writes. Blocks on disk I/O. */
final class FenceHandlers {
    private final Fencing fencing;
    private final SelfReport health;
    private final String run = UUID.randomUUID().toString();

    FenceHandlers(Fencing fencing, SelfReport health) {
        this.health = health;
        this.fencing = fencing;
    }

    CompletionStage<Reply> stopWrites(WipeWritePermission request, Exchange exchange) {
        return fencing.stopWrites(request.brokerName(), by(exchange))
                .thenApply(count -> Reply.ok(new WipeWritePermission.Answer(count).toExt()));
    }

    CompletionStage<Reply> allowWrites(AddWritePermission request, Exchange exchange) {
        return fencing.allowWrites(request.brokerName(), by(exchange))
                .thenApply(count -> Reply.ok(new AddWritePermission.Answer(count).toExt()));
    }

    CompletionStage<Reply> set(SetFence request, Exchange exchange) {
        return fencing.set(request, by(exchange)).thenApply(FenceHandlers::affected);
    }

    CompletionStage<Reply> lift(LiftFence request, Exchange exchange) {
        return fencing.lift(request, by(exchange)).thenApply(FenceHandlers::affected);
    }

    /** The response also names the build, the run and failing jobs, because only Pharos name servers have this request. */
    Reply list() {
        ExtFields.Builder fields = ExtFields.builder().put(Build.RUN_KEY, run);
        health.fields().get().forEach(fields::put);
        String failing = String.join("\n", health.failingJobs().get());
        if (!failing.isEmpty()) {
            fields.put(Build.FAILING_JOBS_KEY, failing);
        }
        return Reply.ok(Build.CURRENT.addTo(fields.build()), fencing.list().encode());
    }

    private static Reply affected(int count) {
        return Reply.ok(new SetFence.Answer(count).toExt());
    }

    private static FenceDecision.By by(Exchange exchange) {
        Who caller = Who.of(exchange);
        return new FenceDecision.By(caller.peer(), caller.credential());
    }
}
