package io.pharos.broker;

import io.pharos.broker.admin.catalog.CatalogFeature;
import io.pharos.broker.admin.catalog.CatalogSources;
import io.pharos.broker.admin.handler.AdministrationFeature;
import io.pharos.broker.admin.handler.EarlierRetries;
import io.pharos.broker.admin.handler.FailuresFeature;
import io.pharos.broker.admin.handler.LossesFeature;
import io.pharos.broker.admin.handler.MemberConflictsFeature;
import io.pharos.broker.admin.handler.ProgressFeature;
import io.pharos.broker.admin.handler.RepairFeature;
import io.pharos.broker.admin.handler.SettingsFeature;
import io.pharos.broker.admin.handler.StallsFeature;
import io.pharos.broker.admin.quota.QuotaFeature;
import io.pharos.broker.admin.trace.TraceFeature;
import io.pharos.broker.admin.trace.Tracer;
import io.pharos.broker.admin.usage.ActivityFeature;
import io.pharos.broker.admin.usage.UsageFeature;
import io.pharos.broker.admin.wayback.UnreadBatches;
import io.pharos.broker.admin.wayback.WayBackFeature;
import io.pharos.broker.client.session.ClientsFeature;
import io.pharos.broker.client.session.MembershipFeature;
import io.pharos.broker.client.stats.MemoryFeature;
import io.pharos.broker.client.stats.Statistics;
import io.pharos.broker.client.stats.StatisticsFeature;
import io.pharos.broker.consume.expiry.ExpiredLetters;
import io.pharos.broker.consume.expiry.ExpiryFeature;
import io.pharos.broker.consume.lane.LaneConsumers;
import io.pharos.broker.consume.lane.LaneCopies;
import io.pharos.broker.consume.lane.LaneOffsets;
import io.pharos.broker.consume.lane.LaneQueues;
import io.pharos.broker.consume.lane.LaneTraces;
import io.pharos.broker.consume.lane.LanesFeature;
import io.pharos.broker.consume.lite.LiteFeature;
import io.pharos.broker.consume.lite.LiteProgress;
import io.pharos.broker.consume.order.OrderFeature;
import io.pharos.broker.consume.order.OrderedQueues;
import io.pharos.broker.consume.order.OrderedReaders;
import io.pharos.broker.consume.owed.OwedMessages;
import io.pharos.broker.consume.pop.PopFeature;
import io.pharos.broker.consume.pop.UnfinishedKeys;
import io.pharos.broker.consume.pull.PullFeature;
import io.pharos.broker.consume.pull.Pulling;
import io.pharos.broker.consume.pull.StartsFeature;
import io.pharos.broker.consume.retry.DeadLettersFeature;
import io.pharos.broker.consume.retry.GroupQueues;
import io.pharos.broker.consume.retry.RetriesFeature;
import io.pharos.broker.consume.retry.RetryMover;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.queue.LongPolls;
import io.pharos.broker.core.queue.QueuesFeature;
import io.pharos.broker.frontend.FrontEndFeature;
import io.pharos.broker.frontend.bridge.TraceWriter;
import io.pharos.broker.replication.mirror.MirrorFeature;
import io.pharos.broker.replication.replica.MigrationFeature;
import io.pharos.broker.replication.replica.ReplicationFeature;
import io.pharos.broker.replication.replica.StoreChangeFeature;
import io.pharos.broker.replication.stream.ApacheMaster;
import io.pharos.broker.replication.stream.PromotionRecord;
import io.pharos.broker.retention.hold.HoldsFeature;
import io.pharos.broker.retention.policy.Purger;
import io.pharos.broker.retention.policy.RetentionFeature;
import io.pharos.broker.retention.tier.TierFeature;
import io.pharos.broker.send.batch.BatchesFeature;
import io.pharos.broker.send.dedup.DedupFeature;
import io.pharos.broker.send.delay.DelayedMessages;
import io.pharos.broker.send.delay.DelaysFeature;
import io.pharos.broker.send.delay.WaitingDelays;
import io.pharos.broker.send.priority.PrioritiesFeature;
import io.pharos.broker.send.producer.Retrying;
import io.pharos.broker.send.producer.SendFeature;
import io.pharos.broker.send.timer.TimersFeature;
import io.pharos.broker.send.transaction.TransactionsFeature;
import io.pharos.broker.state.access.AccessControl;
import io.pharos.broker.state.access.AccessFeature;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.group.GroupsFeature;
import io.pharos.broker.state.group.PauseFeature;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.offset.OffsetsFeature;
import io.pharos.broker.state.registration.NameServers;
import io.pharos.broker.state.registration.RegistrationFeature;
import io.pharos.broker.state.topic.Parking;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.state.topic.TopicsFeature;
import io.pharos.broker.state.topic.WaitingMessages;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.internal.migration.MigrationStatus.Pops;
import io.pharos.remoting.RemotingServer;
import io.pharos.server.AccessSetup;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The list of a broker's features. Each may use the ones before it; they start in this order, and stop in reverse. */
final class BrokerFeatures {
    private final Assembly features;
    private final FeatureContext context;
    private final StorageFeature storage;
    private final MessageStore store;
    private final BrokerThreads threads;
    private final AccessSetup access;
    private final CompletableFuture<RemotingServer> listening;

    private record State(
            Topics topics,
            Purger purger,
            DeadLettersFeature letters,
            TierFeature tier,
            Groups groups,
            AccessFeature rights,
            OffsetsFeature offsets,
            DelayedMessages delays,
            Statistics stats,
            UsageFeature usage) {}

    private record Consumers(
            NameServers nameServers,
            ClientsFeature clients,
            GroupQueues queues,
            LaneQueues lanes,
            OrderedQueues ordered,
            LongPolls polls,
            PullFeature pull,
            ProgressFeature progress) {}

    private record Sends(TimersFeature timers, TransactionsFeature transactions, SendFeature send) {}

    private record Pops(FrontEndFeature frontEnds, LiteProgress lite, UnfinishedKeys keys) {}

    /** {@code listening} completes once the port is open. */
    BrokerFeatures(
            Assembly features,
            FeatureContext context,
            StorageFeature storage,
            BrokerThreads threads,
            AccessSetup access,
            CompletableFuture<RemotingServer> listening) {
        this.features = features;
        this.context = context;
        this.storage = storage;
        this.threads = threads;
        this.access = access;
        this.listening = listening;
        store = storage.store();
    }

    void addAll(AccessControl users, PromotionRecord promotion) throws IOException {
        State state = addState(users);
        Consumers consumers = addClientsAndPulls(state);
        Sends sends = addSends(state, consumers);
        Pops pops = addFrontEndsAndPops(state, consumers, sends);
        addOperations(state, consumers, pops, promotion);
    }

    private State addState(AccessControl users) throws IOException {
        features.add(new MemoryFeature(context.memory()));
        Topics topics = features.add(new TopicsFeature(context, storage)).table();
        var retention = features.add(new RetentionFeature(context, storage, topics, threads.retention()));
        var tier = features.add(new TierFeature(context, storage, retention, threads.tier()));
        var usage = features.add(new UsageFeature(context, store, topics, retention, tier, threads.verifying()));
        var rights = features.add(new AccessFeature(context, storage, users, access, threads.lookups()));
        Groups groups =
                features.add(new GroupsFeature(context, storage.state())).table();
        var offsets = features.add(new OffsetsFeature(context, storage, topics, groups));
        features.add(new HoldsFeature(storage, topics, groups, offsets.table(), retention.policy(), context.clock()));
        var delays = features.add(new DelaysFeature(context, storage, topics, threads.delaying()))
                .messages();
        Statistics stats =
                features.add(new StatisticsFeature(context, topics, groups)).statistics();
        var letters = features.add(new DeadLettersFeature(context, storage, topics, offsets.table()));
        return new State(topics, retention.purger(), letters, tier, groups, rights, offsets, delays, stats, usage);
    }

    private Consumers addClientsAndPulls(State state) throws IOException {
        var nameServers = features.add(
                        new RegistrationFeature(context, store, state.topics, access, threads.registration()))
                .nameServers();
        var clients = features.add(new ClientsFeature(
                context, storage, state.topics, state.groups, threads.creating(), this::afterPendingEvents));
        var queues = new GroupQueues(store, state.letters.dropped());
        var expiry = features.add(new ExpiryFeature(context, storage, state.topics, state.groups, queues));
        var lanes = new LaneQueues(expiry.queues(), storage, state.groups, clients.locks()::isAnyHeld);
        var ordered = new OrderedQueues(
                lanes, context, state.groups, clients.locks(), clients.lostLocks(), clients.registry(), storage.role());
        LongPolls polls = features.add(new QueuesFeature(context, ordered)).polls();
        features.add(new PauseFeature(state.groups, storage.state()));
        var pull = features.add(new PullFeature(
                context,
                store,
                polls,
                state.topics,
                state.offsets.table(),
                clients,
                state.stats,
                threads.reading(),
                threads.filtering()));
        Pulling pulls = pull.pulling();
        features.add(new MembershipFeature(
                context, clients, state.topics, state.groups, nameServers, pulls::subscribed, pull.filters()));
        var progress = features.add(new ProgressFeature(
                context, state.offsets, clients, pulls, state.stats, state.groups, state.letters.resent()));
        return new Consumers(nameServers, clients, queues, lanes, ordered, polls, pull, progress);
    }

    private Sends addSends(State state, Consumers consumers) {
        var timers =
                features.add(new TimersFeature(context, storage, state.topics, threads.lookups(), threads.merging()));
        var transactions = features.add(new TransactionsFeature(
                context,
                storage,
                state.topics,
                state.offsets.table(),
                consumers.clients.registry(),
                timers.timers(),
                threads.lookups()));
        features.add(
                new DedupFeature(context, storage, state.topics, transactions, timers.timers(), threads.lookups()));
        features.add(new PrioritiesFeature());
        features.add(new BatchesFeature(context, storage, state.topics));
        var send = features.add(new SendFeature(
                context, store, state.topics, consumers.clients, state.stats, timers.timers()::trySchedule));
        features.add(broker -> broker.extend(
                ExpiredLetters.class,
                (group, record) -> send.retrying().deadLetter(group, record, TimeToLive.CAUSE, threads.creating())));
        return new Sends(timers, transactions, send);
    }

    private Pops addFrontEndsAndPops(State state, Consumers consumers, Sends sends) throws IOException {
        var traces = new TraceWriter(store, context.config(), context.clock());
        var frontEnds = features.add(new FrontEndFeature(
                context,
                state.topics,
                state.groups,
                consumers.clients.registry(),
                consumers.nameServers,
                access,
                state.rights,
                listening,
                threads.metrics(),
                traces));
        features.add(new StartsFeature(
                context, state.offsets.table(), state.topics, consumers.clients.registry(), frontEnds.cluster()));
        PopFeature pops = addPops(state, consumers, sends, frontEnds);
        addRetriesAndRepairs(state, consumers, sends.send.retrying(), pops);
        var lite = features.add(new LiteFeature(
                context,
                storage,
                state.topics,
                state.groups,
                new LiteFeature.Peers(consumers.clients.registry(), consumers.polls, pops, state.stats),
                threads.lite(),
                threads.reading()));
        addActivity(state, consumers, lite);
        features.add(new TraceFeature(
                context,
                new Tracer.Sources(
                        storage,
                        state.topics,
                        consumers.polls::isPaused,
                        sends.timers.timers(),
                        sends.transactions,
                        owedMessages(state, consumers),
                        state.offsets.table(),
                        consumers.clients.registry(),
                        pops.service(),
                        pops.consumers(),
                        consumers.ordered,
                        lite.progress(),
                        consumers.progress.lag(),
                        state.letters.dropped(),
                        new LaneTraces(consumers.lanes),
                        features.feature(ExpiryFeature.class).queues().traces(),
                        consumers.pull.filters(),
                        context.clock()),
                traces,
                features.feature(FailuresFeature.class)::find));
        return new Pops(frontEnds, lite.progress(), pops.service().unfinishedKeys());
    }

    private PopFeature addPops(State state, Consumers consumers, Sends sends, FrontEndFeature frontEnds)
            throws IOException {
        var popThreads =
                new PopFeature.Threads(threads.popping(), threads.reading(), threads.lookups(), threads.creating());
        return features.add(new PopFeature(
                context,
                storage,
                state.topics,
                state.groups,
                state.offsets.table(),
                consumers.clients,
                consumers.polls,
                consumers.pull,
                sends.send.retrying(),
                state.stats,
                frontEnds.cluster(),
                popThreads));
    }

    private void addActivity(State state, Consumers consumers, LiteFeature lite) {
        var sources = new ActivityFeature.Sources(
                state.topics,
                state.groups,
                state.stats,
                consumers.progress.lag(),
                state.offsets.ages(context.clock()),
                state.letters.resent(),
                state.usage.sizes());
        features.add(new ActivityFeature(sources, lite, context.clock()));
    }

    private void addRetriesAndRepairs(State state, Consumers consumers, Retrying retrying, PopFeature pops) {
        Offsets offsets = state.offsets.table();
        var sources = new RetryMover.Sources(
                store,
                storage.state(),
                state.topics,
                offsets,
                consumers.clients.registry(),
                pops.service(),
                owedMessages(state, consumers),
                consumers.lanes::isClosedLane,
                pops::popsRetries,
                retrying,
                context.clock(),
                context.logLimiter());
        features.add(new RetriesFeature(
                sources,
                storage,
                consumers.queues,
                state.groups,
                features.feature(TimersFeature.class).timers()));
        var repairs = features.add(new RepairFeature(
                consumers.ordered,
                consumers.pull.filters(),
                offsets,
                state.groups,
                state.purger,
                consumers.clients,
                consumers.progress,
                pops,
                sources.owed()));
        features.add(new FailuresFeature(context, state.topics, state.stats.failures(), repairs));
        var earlier = new EarlierRetries(
                pops.service(), state.stats.failures().recent(), state.offsets.ages(context.clock()));
        features.add(new StallsFeature(context, storage.role(), repairs, earlier));
        features.add(new LossesFeature(storage, features.feature(RetentionFeature.class), repairs, context.clock()));
    }

    private void addOperations(State state, Consumers consumers, Pops pops, PromotionRecord promotion)
            throws IOException {
        FrontEndFeature frontEnds = pops.frontEnds;
        features.add(new AdministrationFeature(
                context,
                storage,
                state.topics,
                state.groups,
                state.offsets.table(),
                state.delays,
                consumers.clients.registry(),
                consumers.pull.pulling(),
                state.stats,
                consumers.nameServers,
                access.rules()));
        addLanes(state, consumers);
        addOrder(state, consumers, pops);
        var tables = new ApacheMaster.Tables(
                state.topics, state.groups, state.offsets.table().replicated(), state.delays);
        var replication = features.add(new ReplicationFeature(
                context,
                storage,
                tables,
                state.offsets.table(),
                consumers.nameServers,
                new MirrorFeature(context, storage, state.offsets.table(), state.tier, consumers.clients.registry()),
                () -> consumers.clients.registry().size() > 0,
                access,
                threads.replication()));
        replication.unfitWhile(features.feature(AccessFeature.class)::problem);
        features.add(new StoreChangeFeature(context, replication, state.tier));
        features.add(new MigrationFeature(replication, promotion));
        features.add(new QuotaFeature(context, storage, state.topics, state.groups, frontEnds));
        features.add(new SettingsFeature(context, storage.state(), consumers.nameServers, replication));
        var shared = new CatalogSources(
                context,
                storage,
                state.topics,
                state.groups,
                state.rights.userFields(),
                features.feature(QuotaFeature.class).table(),
                features.afterCatalog(),
                consumers.nameServers,
                frontEnds.cluster(),
                access);
        features.add(new CatalogFeature(shared, threads.catalog()));
        addWayBack(state, consumers);
    }

    private void addWayBack(State state, Consumers consumers) {
        PopFeature pops = features.feature(PopFeature.class);
        features.add(new UnreadBatches(
                store,
                state.topics,
                state.offsets.table(),
                owedMessages(state, consumers),
                group -> consumers.clients.registry().group(group) != null
                        || pops.consumers().hasOpen(group)));
        features.add(new WayBackFeature(storage, features::waysBack));
    }

    private void addOrder(State state, Consumers consumers, Pops pops) {
        var readers = new OrderedReaders(
                consumers.ordered,
                state.topics,
                state.groups,
                state.offsets.table(),
                consumers.progress.lag(),
                state.stats);
        var peers = new OrderFeature.Peers(
                pops.frontEnds.cluster(),
                consumers.nameServers.store(),
                consumers.polls,
                pops.lite,
                pops.keys,
                features.feature(TransactionsFeature.class));
        features.add(new OrderFeature(context, storage, readers, peers, threads.lanes()));
    }

    /** After the administration, in whose requests lanes take part. */
    private void addLanes(State state, Consumers consumers) {
        Offsets offsets = state.offsets.table();
        PopFeature pops = features.feature(PopFeature.class);
        OwedMessages owed = owedMessages(state, consumers);
        features.add(new LanesFeature(
                context,
                consumers.lanes,
                state.groups,
                new LaneConsumers(consumers.clients, pops, offsets, consumers.pull.filters(), context.clock()),
                new LaneCopies(
                        storage, state.topics, owed, new LaneOffsets(offsets, owed, consumers.progress.resets())),
                pops.modes(),
                consumers.polls,
                state.stats,
                threads.lanes()));
        features.add(new MemberConflictsFeature(state.groups, consumers.clients, pops, context.logLimiter()));
    }

    /** A view of the features that keep messages for groups. It has no state of its own. */
    private OwedMessages owedMessages(State state, Consumers consumers) {
        List<WaitingMessages> waiting = List.of(
                new WaitingDelays(state.delays, new Parking(store, state.topics)),
                features.feature(TimersFeature.class).timers().waiting());
        return new OwedMessages(
                store,
                state.topics,
                state.offsets.table(),
                features.feature(PopFeature.class),
                consumers.progress.lag(),
                waiting,
                state.letters.resent()::isSettled);
    }

    private void afterPendingEvents(Runnable task) {
        CompletableFuture<Void> unused = listening.thenAccept(started -> started.afterTurn(task));
    }
}
