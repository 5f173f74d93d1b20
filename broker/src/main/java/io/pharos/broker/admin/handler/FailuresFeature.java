package io.pharos.broker.admin.handler;

import static io.pharos.broker.core.request.RequestDescriptor.client;
import static io.pharos.broker.core.request.RequestDescriptor.query;

import io.pharos.base.Clock;
import io.pharos.broker.client.session.ConsumerGroup;
import io.pharos.broker.client.session.Member;
import io.pharos.broker.client.session.QueueLocks;
import io.pharos.broker.client.stats.FailureCounts;
import io.pharos.broker.client.stats.RecentFailures;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.role.MasterService;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.group.GetFailures;
import io.pharos.protocol.internal.group.GetRetryStatus;
import io.pharos.protocol.internal.group.ReportFailures;
import io.pharos.protocol.internal.retry.FailureCause;
import io.pharos.protocol.internal.retry.RetryFields;
import io.pharos.protocol.internal.retry.RetryPolicy;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import io.pharos.store.QueueName;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Receives what consumers report about failing messages and their own retry settings, and shows it to tools. */
public final class FailuresFeature implements Feature {
    private static final long SETTINGS_LIFETIME_NANOS =
            ReportFailures.SETTINGS_PERIOD.multipliedBy(2).toNanos();
    private static final long MAX_MILLIS = Duration.ofDays(3_650).toMillis();

    private final Clock clock;
    private final Topics topics;
    private final RepairFeature repairs;
    private final FailureCounts counters;
    private final RecentFailures recent;
    private final FailingMessages failing;

    public FailuresFeature(FeatureContext context, Topics topics, FailureCounts counters, RepairFeature repairs) {
        this.topics = topics;
        this.counters = counters;
        this.repairs = repairs;
        clock = context.clock();
        recent = counters.recent();
        failing = new FailingMessages(
                recent, repairs.progress().lag(), repairs.pops().service(), clock);
        context.memory().open("recent_failures", MemoryBudget.Kind.TRANSIENT, 1).countBy(recent::bytes);
    }

    @Override
    public void contribute(Contributions broker) {
        Executor admin = broker.pool(Pool.ADMIN);
        broker.requests(
                        client(ReportFailures.SPEC, Action.SUB)
                                .onGroup(ReportFailures::group)
                                .relayed(),
                        // A cause may quote its message, so it takes the same right to the topic as a query of
                        // messages.
                        query(GetFailures.SPEC).on(GetFailures::group, GetFailures::topic),
                        query(GetRetryStatus.SPEC).onGroup(GetRetryStatus::group))
                .onEventLoop(ReportFailures.SPEC, Handler.answering((request, exchange) -> record(request)))
                .on(
                        admin,
                        GetFailures.SPEC,
                        Handler.answering((request, exchange) ->
                                Reply.ok(GetFailures.encode(failing.of(request.group(), request.topic())))))
                .on(
                        admin,
                        GetRetryStatus.SPEC,
                        Handler.answering((request, exchange) ->
                                Reply.ok(statusOf(request.group()).encode())))
                .intercept(SendBack.SPEC.code(), (request, exchange, handler) -> {
                    recordSettings((SendBack) request, exchange);
                    return handler.get();
                });
        broker.masterService(new MasterService() {
            @Override
            public void start() {
                // The consumers have reported to another master meanwhile.
                recent.clear();
            }

            @Override
            public void stop() {
                recent.clear();
            }
        });
    }

    /** The last failure of a message that a group is still retrying. May read from disk. */
    public Optional<GetFailures.Failure> find(String group, ReportFailures.Id message) {
        return failing.find(group, message);
    }

    private Reply record(ReportFailures request) {
        String group = request.group();
        if (!repairs.groups().contains(group)) {
            return Reply.OK;
        }
        ReportFailures.Report report = request.report();
        recent.add(group, new RecentFailures.Settings(report.member(), clock.monotonicNanos()));
        recent.finish(group, report.finished());
        report.failed().stream()
                .filter(failed -> topics.find(failed.id().topic()) != null)
                .limit(ReportFailures.MAX_FAILED)
                .forEach(failed -> recent.add(group, entryOf(failed)));
        for (ReportFailures.Count count : report.localRetries()) {
            if (count.retries() > 0 && topics.find(count.topic()) != null) {
                counters.add(group, count.retries());
                counters.ofTopic(count.topic()).count().add(count.retries());
            }
        }
        return Reply.OK;
    }

    private RecentFailures.Entry entryOf(ReportFailures.Failed failed) {
        long failedAt = clock.wallMillis() - bounded(failed.ageMillis());
        String cause = failed.cause();
        GetFailures.Failure failure = new GetFailures.Failure(
                failed.id().topic(),
                failed.queueId(),
                failed.offset(),
                failed.id().messageId(),
                failed.attempt(),
                failedAt,
                failedAt + bounded(failed.delayMillis()),
                0,
                cause == null ? null : FailureCause.of(cause));
        return new RecentFailures.Entry(failure, null, failed.blocksQueue());
    }

    private static long bounded(long millis) {
        return Math.max(0, Math.min(millis, MAX_MILLIS));
    }

    /** Apache RocketMQ's clients show their settings only when a message fails. */
    private void recordSettings(SendBack request, Exchange exchange) {
        Integer limit = request.maxReconsumeTimes();
        boolean hasLimit = limit != null && limit != RetryPolicy.DEFAULT_RETRIES;
        if ((!hasLimit && request.delayLevel() <= 0) || exchange.command().ext().get(RetryFields.EXACT_LIMIT) != null) {
            return;
        }
        Member member = repairs.clients()
                .registry()
                .member(request.group(), exchange.connection().id());
        if (member != null) {
            String delays = request.delayLevel() > 0 ? "level " + request.delayLevel() : null;
            GetRetryStatus.Member settings =
                    new GetRetryStatus.Member(member.clientId(), hasLimit ? limit : null, delays, false);
            recent.add(request.group(), new RecentFailures.Settings(settings, clock.monotonicNanos()));
        }
    }

    private GetRetryStatus.Answer statusOf(String group) {
        ConsumerGroup online = repairs.clients().registry().group(group);
        Map<String, Member> connected = new HashMap<>();
        if (online != null) {
            online.members().forEach(member -> connected.put(member.clientId(), member));
        }
        Map<String, GetRetryStatus.Member> members = new TreeMap<>();
        for (RecentFailures.Settings settings : recent.membersOf(group)) {
            String id = settings.member().clientId();
            if (connected.containsKey(id)
                    || clock.monotonicNanos() - settings.reportedNanos() < SETTINGS_LIFETIME_NANOS) {
                members.put(id, settings.member());
            }
        }
        connected.keySet().removeAll(members.keySet());
        connected.keySet().stream()
                .filter(id -> holdsLock(group, id))
                .forEach(id -> members.put(id, new GetRetryStatus.Member(id, null, null, true)));
        return new GetRetryStatus.Answer(
                members.values().stream()
                        .filter(member -> !member.followsPolicy())
                        .toList(),
                recent.of(group).stream()
                        .map(entry -> entry.failure().topic())
                        .distinct()
                        .sorted()
                        .toList());
    }

    /** Only orderly consumers lock queues. */
    private boolean holdsLock(String group, String clientId) {
        QueueLocks locks = repairs.clients().locks();
        return locks.isAnyHeld(group)
                && repairs.progress().lag().topicsOf(group).stream()
                        .flatMap(topic -> Stream.ofNullable(topics.find(topic)))
                        .anyMatch(topic -> IntStream.range(0, topic.readQueues())
                                .anyMatch(
                                        queue -> locks.isHeldBy(group, new QueueName(topic.name(), queue), clientId)));
    }
}
