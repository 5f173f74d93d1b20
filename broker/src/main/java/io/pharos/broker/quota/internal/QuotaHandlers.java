package io.pharos.broker.quota.internal;

import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.quota.DeleteQuota;
import io.pharos.protocol.internal.quota.ListQuotas;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RequestTable;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Who;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** The operator's requests. */
public final class QuotaHandlers {
    private final QuotaTable table;

    public QuotaHandlers(QuotaTable table) {
        this.table = table;
    }

    public void enter(RequestTable.Builder requests, Executor admin) {
        requests.on(
                        admin,
                        SetQuota.SPEC,
                        (request, exchange) -> audited(
                                "quota set", request.quota().subject(), exchange, () -> table.set(request.quota())))
                .on(
                        admin,
                        DeleteQuota.SPEC,
                        (request, exchange) -> audited(
                                "quota deleted",
                                request.subject(),
                                exchange,
                                () -> table.delete(request.subject(), request.limits())))
                .on(
                        admin,
                        ListQuotas.SPEC,
                        Handler.answering((request, exchange) -> Reply.ok(Quota.encodeAll(table.all()))));
    }

    private CompletionStage<Reply> audited(
            String change, QuotaSubject subject, Exchange exchange, Supplier<CompletableFuture<?>> commit) {
        String before = describe(subject);
        return commit.get().handle((appended, failure) -> {
            if (failure != null) {
                throw new RequestFailed(
                        ResponseCode.SERVICE_NOT_AVAILABLE,
                        "the change of the quota was not confirmed: " + failure.getMessage() + "; send it again");
            }
            Audit.changed(change, subject.toString(), Who.of(exchange), before, describe(subject));
            return Reply.OK;
        });
    }

    private String describe(QuotaSubject subject) {
        Quota quota = table.find(subject);
        return quota == null ? "none" : quota.describe();
    }
}
