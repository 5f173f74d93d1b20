package io.pharos.client.consumer;

import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.internal.group.GetRetryStatus;
import io.pharos.protocol.internal.group.ReportFailures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a pull listener's failures to their brokers, so that tools can show them. It sends one bounded request a second to each
 * broker at most, and a report that fails is lost. Call it under the consumer's lock.
 */
final class FailureReports {
    static final Duration PERIOD = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(FailureReports.class);
    private static final long REFUSAL_NANOS = Duration.ofMinutes(5).toNanos();

    private final ConsumerContext context;
    private final RetryRules rules;
    private final boolean retriesLocally;
    private final GetRetryStatus.Member member;
    private final Map<String, Pending> byBroker = new HashMap<>();

    /** By address, when each broker is to get the settings again, or any report after it has refused one. */
    private final Map<String, Long> settingsDue = new HashMap<>();

    private final Map<String, Long> refusedUntil = new HashMap<>();

    private record Attempt(int queueId, long offset, int number, Throwable cause, long nanos, Duration delay) {}

    private static final class Pending {
        final Map<ReportFailures.Id, Attempt> first = new LinkedHashMap<>();
        final Map<ReportFailures.Id, Attempt> repeated = new LinkedHashMap<>();
        final List<ReportFailures.Id> finished = new ArrayList<>();
        final Map<String, Integer> localRetries = new HashMap<>();

        void forget(ReportFailures.Id id) {
            first.remove(id);
            repeated.remove(id);
        }
    }

    FailureReports(ConsumerContext context, RetryRules rules, boolean retriesLocally) {
        this.context = context;
        this.rules = rules;
        this.retriesLocally = retriesLocally;
        member = rules.describe(context.clientId, retriesLocally ? RetryRules.Way.LOCAL : RetryRules.Way.SEND_BACK);
    }

    private Pending pendingOf(ListenerCall delivery) {
        return byBroker.computeIfAbsent(delivery.queue().id.brokerName(), name -> new Pending());
    }

    private ReportFailures.Id idOf(PulledMessage message) {
        return new ReportFailures.Id(context.client.namespace().wrap(message.topic()), message.messageId());
    }

    /** The message gets another attempt after a delay. */
    void failed(ListenerCall delivery, Throwable cause, Duration delay) {
        PulledMessage message = delivery.message();
        Pending pending = pendingOf(delivery);
        ReportFailures.Id id = idOf(message);
        if (retriesLocally) {
            pending.localRetries.merge(id.topic(), 1, Integer::sum);
        }
        pending.forget(id);
        Map<ReportFailures.Id, Attempt> table = message.retries() == 0 ? pending.first : pending.repeated;
        if (table.size() < ReportFailures.MAX_FAILED) {
            long offset = delivery.queue().id.topic().equals(id.topic()) ? message.queueOffset() : -1;
            table.put(
                    id,
                    new Attempt(
                            delivery.queue().id.queueId(),
                            offset,
                            message.retries() + 1,
                            cause,
                            context.nowNanos(),
                            delay));
        }
    }

    /** The message is consumed, skipped or a dead letter. */
    void finished(ListenerCall delivery) {
        if (delivery.message().retries() > 0) {
            Pending pending = pendingOf(delivery);
            ReportFailures.Id id = idOf(delivery.message());
            pending.forget(id);
            if (pending.finished.size() < ReportFailures.MAX_FINISHED) {
                pending.finished.add(id);
            }
        }
    }

    /** A broker takes an orderly consumer that reports no settings for one that cannot follow the policy. */
    void flush() {
        boolean hasSettings = context.settings.registers() && (retriesLocally || !member.followsPolicy());
        if (byBroker.isEmpty() && !hasSettings) {
            return;
        }
        long now = context.nowNanos();
        settingsDue.values().removeIf(nanos -> now - nanos >= 0);
        refusedUntil.values().removeIf(nanos -> now - nanos >= 0);
        for (MessageQueue queue : context.queues.keySet()) {
            String address = context.route(queue.topic()).master(queue.brokerName());
            if (address != null && !refusedUntil.containsKey(address)) {
                Pending pending = byBroker.remove(queue.brokerName());
                if (pending != null || (hasSettings && !settingsDue.containsKey(address))) {
                    send(address, pending == null ? new Pending() : pending, now);
                }
            }
        }
        byBroker.clear();
    }

    private void send(String address, Pending pending, long now) {
        settingsDue.put(address, now + ReportFailures.SETTINGS_PERIOD.toNanos());
        ReportFailures.Report report = new ReportFailures.Report(
                member,
                Stream.concat(pending.repeated.entrySet().stream(), pending.first.entrySet().stream())
                        .limit(ReportFailures.MAX_FAILED)
                        .map(each -> describe(each.getKey(), each.getValue(), now))
                        .toList(),
                pending.finished,
                pending.localRetries.entrySet().stream()
                        .map(count -> new ReportFailures.Count(count.getKey(), count.getValue()))
                        .toList());
        context.guard.when(
                context.rpc.callChecked(
                        address, new ReportFailures(context.settings.group(), report), context.client.requestTimeout()),
                response -> {},
                failure -> {
                    LOG.debug("failures not reported broker=[{}]", address, failure);
                    if (FetchProblems.isLasting(failure)) {
                        refusedUntil.put(address, context.nowNanos() + REFUSAL_NANOS);
                    }
                });
    }

    private ReportFailures.Failed describe(ReportFailures.Id id, Attempt attempt, long now) {
        return new ReportFailures.Failed(
                id,
                attempt.queueId,
                attempt.offset,
                attempt.number,
                TimeUnit.NANOSECONDS.toMillis(now - attempt.nanos),
                attempt.delay.toMillis(),
                retriesLocally && !context.settings.broadcast() && attempt.offset >= 0,
                rules.causeOf(attempt.cause));
    }
}
