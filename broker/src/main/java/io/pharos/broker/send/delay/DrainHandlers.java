package io.pharos.broker.send.delay;

import io.pharos.broker.core.settings.ServicePermission;
import io.pharos.protocol.extension.SkipDelayedMessages;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import io.pharos.protocol.route.Permission;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.RequestTable;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Who;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** What a drain needs from a broker beyond Apache RocketMQ's requests. */
final class DrainHandlers {
    private final ServicePermission permission;
    private final DelayedMessages delayed;

    DrainHandlers(ServicePermission permission, DelayedMessages delayed) {
        this.permission = permission;
        this.delayed = delayed;
    }

    void enter(RequestTable.Builder table) {
        table.onEventLoop(SkipDelayedMessages.SPEC, this::skip);
    }

    /** Additional runtime statistics: the permission in force, and when a pending change takes effect. */
    Map<String, String> stats() {
        return Map.of(
                RuntimeKeys.ENFORCED_PERMISSION,
                Integer.toString(permission.enforced()),
                RuntimeKeys.PERMISSION_GRACE_MILLIS_LEFT,
                Long.toString(permission.graceLeft().toMillis()));
    }

    private CompletionStage<Reply> skip(SkipDelayedMessages request, Exchange exchange) {
        if ((permission.announced() & Permission.WRITE) != 0) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "delayed messages can be skipped only while the broker is read-only; use 'pharos drain --handover'");
        }
        Who caller = Who.of(exchange);
        return delayed.skipTo(request.level(), request.offset()).thenApply(before -> {
            if (before < request.offset()) {
                Audit.changed(
                        "delayed messages skipped",
                        "level " + request.level(),
                        caller,
                        Long.toString(before),
                        Long.toString(request.offset()));
            }
            return Reply.OK;
        });
    }
}
