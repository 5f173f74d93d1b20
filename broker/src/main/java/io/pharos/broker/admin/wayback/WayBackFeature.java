package io.pharos.broker.admin.wayback;

import io.pharos.base.FileOps;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.core.feature.StopReport;
import io.pharos.broker.core.feature.StopStage;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.migration.GetWayBack;
import io.pharos.protocol.internal.migration.PrepareWayBack;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Who;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out what the other features have declared in their {@link WayBack}. A prepared broker serves as before, and hands its pending
 * messages over at each stop, when no further one can arrive. The empty file {@code going-back} says that it is prepared.
 */
public final class WayBackFeature implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(WayBackFeature.class);

    private final StorageFeature storage;
    private final Supplier<List<WayBack>> declarations;
    private final Path marker;

    /** It must be the last feature, so that it starts after all others and stops before them. */
    public WayBackFeature(StorageFeature storage, Supplier<List<WayBack>> declarations) {
        this.storage = storage;
        this.declarations = declarations;
        marker = storage.store().settings().root().resolve("going-back");
    }

    @Override
    public void contribute(Contributions broker) {
        Executor admin = storage.afterCatchUp(broker.pool(Pool.ADMIN));
        broker.requests(
                        RequestDescriptor.operator(GetWayBack.SPEC, Action.GET),
                        RequestDescriptor.operator(PrepareWayBack.SPEC, Action.UPDATE))
                .on(admin, GetWayBack.SPEC, Handler.answering((request, exchange) -> Reply.ok(report().encode())))
                .on(admin, PrepareWayBack.SPEC, Handler.answering(this::prepare));
        broker.onRecover(this::takeOver);
        broker.onStop(StopStage.QUIESCE, this::reportPending);
        broker.onStop(StopStage.FINISH, this::handOver);
    }

    private boolean isPrepared() {
        return Files.exists(marker);
    }

    private GetWayBack.Report report() {
        List<GetWayBack.Finding> findings = new ArrayList<>();
        for (WayBack state : declarations.get()) {
            state.checks().forEach(check -> findings.addAll(find(state, check)));
        }
        return new GetWayBack.Report(isPrepared(), findings);
    }

    private static List<GetWayBack.Finding> find(WayBack state, WayBack.Check check) {
        try {
            return check.query().run().stream()
                    .map(text -> new GetWayBack.Finding(check.kind(), state.subject(), text))
                    .toList();
        } catch (IOException | UncheckedIOException failure) {
            return List.of(new GetWayBack.Finding(
                    GetWayBack.Kind.LOSS,
                    state.subject(),
                    state.subject() + " could not be checked: " + failure.getMessage()));
        }
    }

    private Reply prepare(PrepareWayBack request, Exchange exchange) {
        boolean before = isPrepared();
        try {
            if (request.prepared()) {
                FileOps.system().writeAndSync(marker, new byte[0]);
            } else {
                Files.deleteIfExists(marker);
            }
            FileOps.system().syncFolder(marker.resolveSibling("."));
        } catch (IOException failure) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR, marker + " not changed: " + failure + "; check the disk");
        }
        Audit.changed(
                "way back",
                "prepared",
                Who.of(exchange),
                Boolean.toString(before),
                Boolean.toString(request.prepared()));
        return Reply.OK;
    }

    private void takeOver() throws IOException {
        if (!storage.isFromApache()) {
            return;
        }
        if (storage.role().isMaster()) {
            for (WayBack state : declarations.get()) {
                state.takeOver().run();
            }
        }
        Files.deleteIfExists(marker);
        storage.takenOver();
        LOG.info("store taken over from Apache RocketMQ");
    }

    private void reportPending(StopReport report) {
        if (!storage.role().isMaster()) {
            return;
        }
        storage.catchUp();
        boolean isPrepared = isPrepared();
        for (WayBack state : declarations.get()) {
            state.checks().stream()
                    .filter(check -> !check.atStop().isEmpty())
                    .filter(check -> !(isPrepared && check.kind() == GetWayBack.Kind.STEP))
                    .forEach(check ->
                            find(state, check).forEach(found -> report.problem(found.text() + check.atStop())));
        }
    }

    private void handOver(StopReport report) {
        if (!storage.role().isMaster() || !isPrepared()) {
            return;
        }
        // A master with slaves has ended its log. They get these records from its successor.
        storage.store().log().fence(null);
        List<WayBack> all = new ArrayList<>(declarations.get());
        Collections.reverse(all);
        for (WayBack state : all) {
            try {
                storage.state().catchUp();
                state.handOver().run();
            } catch (IOException | RuntimeException failure) {
                LOG.error("state not handed over subject=[{}]", state.subject(), failure);
                report.problem("do not start Apache RocketMQ on this store yet: " + state.subject() + ": "
                        + failure.getMessage());
            }
        }
        report.handedOver();
    }
}
