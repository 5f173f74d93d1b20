package io.pharos.broker;

import io.pharos.base.Scheduler;
import io.pharos.broker.client.ClientHandlers;
import io.pharos.broker.client.Clients;
import io.pharos.broker.config.BrokerIdentity;
import io.pharos.broker.handler.Deletions;
import io.pharos.broker.handler.GroupHandlers;
import io.pharos.broker.handler.GroupProgressHandlers;
import io.pharos.broker.handler.OffsetHandlers;
import io.pharos.broker.handler.QueueHandlers;
import io.pharos.broker.handler.RelayHandlers;
import io.pharos.broker.handler.RuntimeHandlers;
import io.pharos.broker.handler.RuntimeInfo;
import io.pharos.broker.handler.StatsHandlers;
import io.pharos.broker.handler.StoreHandlers;
import io.pharos.broker.handler.TopicHandlers;
import io.pharos.broker.handler.Unsupported;
import io.pharos.broker.offset.Reports;
import io.pharos.broker.offset.Resetter;
import io.pharos.broker.pull.PullHandlers;
import io.pharos.broker.send.ReplyHandlers;
import io.pharos.broker.send.SendHandlers;
import io.pharos.broker.stats.Statistics;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.LockQueues;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RequestTable;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The registry of a broker's requests: which handlers there are, each with its subject. */
final class BrokerRequestTable {
    /**
     * When stock consumers of 4.9 have let go of a queue in which they were put elsewhere. They take it again at their next look,
     * which would be up to 20 s later. Source: {@code DefaultMQPushConsumerImpl}; those of 5.x do both at once.
     */
    private static final Duration LET_GO = Duration.ofMillis(10_500);

    private BrokerRequestTable() {}

    /**
     * What requests are about.
     *
     * @param identity the broker as reports name it
     * @param announced completes when the name servers know of all changes so far
     */
    record Subjects(
            ServicePermission permission,
            BrokerFiles files,
            Messaging messaging,
            ClientSetup clients,
            Statistics statistics,
            BrokerIdentity identity,
            Supplier<CompletionStage<@Nullable Void>> announced) {}

    /**
     * Enters all handlers.
     *
     * @param noise bounds log lines that clients cause
     */
    static RequestTable.Builder of(
            Subjects subjects, ClientCreation creation, BrokerThreads threads, LogLimiter noise) {
        BrokerFiles files = subjects.files();
        KnownNames names = new KnownNames(
                files.topics(),
                files.groups(),
                subjects.clients().clients(),
                subjects.messaging().groups()::exists);
        Reports reports = new Reports(
                files.offsets(), files.queues(), names, subjects.statistics(), subjects.identity(), threads.clock());
        Resetter resetter = new Resetter(files.offsets(), files.queues(), (group, topic, queueIds) -> {
            subjects.messaging().pulling().reset(group, topic, queueIds);
            Scheduler.Cancellation unused = threads.timer()
                    .schedule(LET_GO, () -> subjects.clients().clients().rouse(group));
        });
        RequestTable.Builder table = RequestTable.builder();
        new SendHandlers(subjects.messaging().sending(), subjects.messaging().retrying())
                .enter(table, threads.creating(), threads.lookups(), noise);
        new PullHandlers(subjects.messaging().pulling()).enter(table);
        ClientSetup clients = subjects.clients();
        new ReplyHandlers(subjects.messaging().sending(), clients.clients()::connectionOf, threads.clock())
                .enter(table, threads.creating());
        new ClientHandlers(
                        clients.clients(),
                        clients.locks(),
                        new GroupAdmission(files.groups(), files.topics(), threads.creating(), subjects.announced()),
                        clients.stuck(),
                        subjects.messaging().pulling()::subscribed)
                .enter(table, threads.admin(), subjects.messaging().filters(), threads.clock());
        table.intercept(LockQueues.LOCK.code(), clients.lockOwners())
                .intercept(LockQueues.UNLOCK.code(), clients.lockOwners());
        new OffsetHandlers(files.offsets(), files.queues(), names, noise, threads.timer(), clients.clients())
                .enter(table, threads.lookups(), threads.admin());
        new QueueHandlers(files.queues(), names, reports).enter(table, threads.lookups(), threads.admin());
        new GroupProgressHandlers(files.offsets(), resetter, reports, names, subjects.identity())
                .enter(table, threads.admin());
        new StatsHandlers(subjects.statistics()).enter(table, threads.admin());
        enterAdministration(subjects, creation, threads, table);
        return table.otherwise(Unsupported::reason);
    }

    private static void enterAdministration(
            Subjects subjects, ClientCreation creation, BrokerThreads threads, RequestTable.Builder table) {
        BrokerFiles files = subjects.files();
        Clients clients = subjects.clients().clients();
        Deletions deletions = new Deletions(
                files.topics(),
                files.groups(),
                files.offsets(),
                subjects.statistics(),
                files.store(),
                subjects.messaging().pulling()::deleted);
        new TopicHandlers(files.topics(), deletions, subjects.announced(), creation.policy(CreateTopic.SPEC, "topics"))
                .enter(table, threads.admin());
        new GroupHandlers(
                        files.groups(),
                        files.topics(),
                        deletions,
                        files.offsets(),
                        clients,
                        creation.policy(CreateGroup.SPEC, "groups"))
                .enter(table, threads.admin());
        new StoreHandlers(files.store(), files.topics(), clients, deletions, files.store()::deleteExpired)
                .enter(table, threads.admin());
        new RelayHandlers(clients, files.store(), files.topics(), files.groups(), subjects.identity())
                .enter(table, threads.admin());
        RuntimeInfo runtime = new RuntimeInfo(
                subjects.statistics(), files.store(), threads.admin(), files.delayed()::offsets, threads.clock());
        DrainHandlers drain = new DrainHandlers(subjects.permission(), files.delayed());
        drain.enter(table);
        DeferredMessages deferred = subjects.messaging().deferred();
        deferred.enter(table, subjects.permission(), threads.admin());
        new RuntimeHandlers(runtime, () -> deferred.stats(drain.stats())).enter(table, threads.admin());
    }
}
