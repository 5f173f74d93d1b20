package io.pharos.admin.internal.message;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.broker.RecallMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.timer.CancelTimer;
import io.pharos.protocol.internal.timer.ListPendingTimers;
import io.pharos.protocol.internal.timer.TimerListing;
import io.pharos.protocol.internal.timer.TimerNames;
import io.pharos.protocol.message.RecallHandle;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Operations on timed messages. */
public final class TimerAdmin {
    private final AdminClient client;

    public TimerAdmin(AdminClient client) {
        this.client = client;
    }

    /** Whether every broker that responds has timers. Apache RocketMQ 4 would deliver a timed message at once. */
    public boolean allHaveTimers() {
        Collection<Duration> limits = Survey.of(client, Scope.ALL, BrokerClient::maxTimerDelay)
                .value()
                .values();
        return !limits.isEmpty() && limits.stream().noneMatch(Duration::isZero);
    }

    /** Cancels the timed message that a recall handle names. */
    public List<Outcome> recall(String typed) {
        String handle = typed.strip();
        RecallHandle parsed;
        try {
            parsed = RecallHandle.parse(handle);
        } catch (IllegalArgumentException malformed) {
            throw AdminException.invalid(String.valueOf(malformed.getMessage()));
        }
        BrokerClient broker = Survey.one(client, parsed.brokerName());
        return ChangeExecutor.run(ChangePlan.onServers(
                client,
                List.of(broker.name()),
                name -> Step.call(
                        broker,
                        new RecallMessage("PHAROS_ADMIN", parsed.topic(), handle),
                        "recalled " + parsed.uniqueKey())));
    }

    /**
     * A pending timed message.
     *
     * @param name null if it has none
     */
    public record Timer(@Nullable String name, Instant dueTime, String messageId, String broker) {}

    /** {@code nextCursor} is null on the last page. */
    public record Page(List<Timer> timers, @Nullable String nextCursor) {}

    /** The timers to list. Each null leaves its condition out. */
    public record Filter(
            String topic,
            @Nullable String name,
            @Nullable Instant from,
            @Nullable Instant to) {
        TimerListing listing(int limit, @Nullable String cursor) {
            try {
                return new TimerListing(
                        topic,
                        name,
                        from == null ? 0 : millis(from),
                        to == null ? Long.MAX_VALUE : millis(to),
                        limit,
                        cursor);
            } catch (IllegalArgumentException wrong) {
                throw AdminException.invalid(String.valueOf(wrong.getMessage()));
            }
        }

        private static long millis(Instant time) {
            if (time.isAfter(Instant.ofEpochMilli(Long.MAX_VALUE))) {
                return Long.MAX_VALUE;
            }
            return time.isBefore(Instant.EPOCH) ? 0 : time.toEpochMilli();
        }
    }

    /** One page of pending timers, by due time. It is empty only at the end. */
    public Partial<Page> list(Scope scope, Filter filter, int limit, @Nullable String cursor) {
        for (String next = cursor; ; ) {
            TimerListing listing = filter.listing(limit, next);
            Partial<Map<String, Command>> responses = askAll(scope, filter.topic, listing::requestTo);
            Map<String, ListPendingTimers.Page> pages = new HashMap<>();
            responses
                    .value()
                    .forEach((broker, response) -> pages.put(
                            broker, AdminClient.decode(broker, response.body(), ListPendingTimers.Page::decode)));
            TimerListing.Result result = listing.merge(pages);
            next = result.next();
            if (next == null || !result.entries().isEmpty()) {
                List<Timer> timers = result.entries().stream()
                        .map(entry -> new Timer(
                                entry.timer().name(),
                                Instant.ofEpochMilli(entry.timer().dueMillis()),
                                entry.timer().messageId(),
                                entry.broker()))
                        .toList();
                return new Partial<>(new Page(timers, next), responses.failures());
            }
        }
    }

    /** Cancels a name on every master, and returns whether one had it. A group among the failures may still have it. */
    public Partial<Boolean> cancel(Scope scope, String topic, String name) {
        String problem = TimerNames.problem(name);
        if (problem != null) {
            throw AdminException.invalid(problem);
        }
        Partial<CancelTimer.Answer> first = cancelOnce(scope, new CancelTimer(topic, name));
        return first.value().draining() && first.failures().isEmpty()
                ? cancelOnce(scope, new CancelTimer(topic, name))
                        .map(second -> first.value().and(second).cancelled())
                : first.map(CancelTimer.Answer::cancelled);
    }

    private Partial<CancelTimer.Answer> cancelOnce(Scope scope, CancelTimer request) {
        return askAll(scope, request.topic(), broker -> request)
                .map(responses -> responses.values().stream()
                        .map(response -> CancelTimer.Answer.from(response.ext()))
                        .reduce(CancelTimer.Answer.NONE, CancelTimer.Answer::and));
    }

    /** The responses of the masters that have a topic, by their names. */
    private Partial<Map<String, Command>> askAll(Scope scope, String topic, Function<String, Request> requestTo) {
        Survey<Command> survey = Survey.of(client, scope, broker -> {
                    Command response = broker.call(
                            requestTo.apply(broker.name()),
                            ResponseCode.TOPIC_NOT_EXIST,
                            ResponseCode.REQUEST_CODE_NOT_SUPPORTED);
                    if (response.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED
                            && broker.topicsFor(topic).containsKey(topic)) {
                        throw AdminException.rejected(
                                "broker " + broker.name() + " knows no timer names, because it runs Apache RocketMQ");
                    }
                    return response;
                })
                .ignoringNameServers();
        Map<String, Command> responses = new HashMap<>();
        survey.value().forEach((broker, response) -> {
            if (response.code() == ResponseCode.SUCCESS) {
                responses.put(broker.name(), response);
            }
        });
        if (responses.isEmpty()) {
            survey.requireComplete();
            throw AdminException.notFound("topic", topic, List.of(), "see 'pharos topic list'");
        }
        return new Partial<>(responses, survey.failures());
    }
}
