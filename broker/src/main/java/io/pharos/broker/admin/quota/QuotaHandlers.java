package io.pharos.broker.admin.quota;

import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.quota.DeleteQuota;
import io.pharos.protocol.internal.quota.GetColdDataInfo;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.ListQuotas;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.RemoveColdDataLimit;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.protocol.internal.quota.UpdateColdDataLimits;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RequestTable;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Who;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** The operator's requests. */
final class QuotaHandlers {
    private static final int MAX_GROUPS_PER_REQUEST = 100;

    private final QuotaTable table;
    private final GroupThrottle groupReads;

    QuotaHandlers(QuotaTable table, GroupThrottle groupReads) {
        this.table = table;
        this.groupReads = groupReads;
    }

    void enter(RequestTable.Builder requests, Executor admin) {
        requests.on(admin, SetQuota.SPEC, (request, exchange) -> set(request.quota(), exchange))
                .on(
                        admin,
                        DeleteQuota.SPEC,
                        (request, exchange) -> delete(request.subject(), request.limits(), exchange))
                .on(admin, ListQuotas.SPEC, Handler.answering((request, exchange) -> list(request)))
                .on(admin, UpdateColdDataLimits.SPEC, (request, exchange) -> setColdLimits(request, exchange, admin))
                .on(
                        admin,
                        RemoveColdDataLimit.SPEC,
                        (request, exchange) -> delete(request.group(), Set.of(Limit.COLD_BYTES_OUT), exchange))
                .on(
                        admin,
                        GetColdDataInfo.SPEC,
                        Handler.answering((request, exchange) ->
                                Reply.ok(GetColdDataInfo.answer(table.all(), groupReads.coldReads()))));
    }

    private CompletionStage<Reply> set(Quota quota, Exchange exchange) {
        return audited("quota set", quota.subject(), exchange, () -> table.set(quota));
    }

    private CompletionStage<Reply> delete(QuotaSubject subject, Set<Limit> limits, Exchange exchange) {
        return audited("quota deleted", subject, exchange, () -> table.delete(subject, limits));
    }

    /** One after the other, so that the bound on the number of quotas sees each. */
    private CompletionStage<Reply> setColdLimits(UpdateColdDataLimits request, Exchange exchange, Executor admin) {
        List<Quota> quotas = request.quotas();
        if (quotas.size() > MAX_GROUPS_PER_REQUEST) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "the request names " + quotas.size() + " groups; send at most " + MAX_GROUPS_PER_REQUEST
                            + " at a time");
        }
        CompletionStage<Reply> done = CompletableFuture.completedFuture(Reply.OK);
        for (Quota quota : quotas) {
            done = done.thenComposeAsync(previous -> set(quota, exchange), admin);
        }
        return done;
    }

    private Reply list(ListQuotas request) {
        return Reply.ok(Quota.encodeAll(table.all().stream()
                .filter(quota -> request.withGroups() || quota.subject().kind() != QuotaSubject.Kind.GROUP)
                .toList()));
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
