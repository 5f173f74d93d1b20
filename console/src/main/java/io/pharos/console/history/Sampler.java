package io.pharos.console.history;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.base.Scheduler;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.GetActivity;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Fills a {@link RateHistory} with one request to each master, whether or not anybody watches. Thread-safe. */
public final class Sampler {
    private static final Duration PERIOD = Duration.ofSeconds(10);

    /** The first point needs two samples. */
    private static final Duration SECOND_SAMPLE = Duration.ofSeconds(3);

    /** A server logs a request that it denies or does not know, and steady denials raise an alert. */
    private static final Duration PAUSE_AFTER_REFUSAL = Duration.ofMinutes(5);

    private static final String NAME_SERVERS = "name servers";

    private final AdminClient client;
    private final RateHistory history;
    private final Map<String, Refusal> refusals = new ConcurrentHashMap<>();

    private record Refusal(AdminException cause, long nanos) {}

    public Sampler(AdminClient client, RateHistory history) {
        this.client = client;
        this.history = history;
    }

    /** The scheduler's thread waits for the servers. */
    public void start(Scheduler scheduler) {
        scheduler.schedule(Duration.ZERO, this::sample);
        scheduler.schedule(SECOND_SAMPLE, this::sample);
        scheduler.every(PERIOD, this::sample);
    }

    public synchronized void sample() {
        long now = client.clock().monotonicNanos();
        refusals.values().removeIf(refusal -> now - refusal.nanos >= PAUSE_AFTER_REFUSAL.toNanos());
        try {
            history.add(unlessRefused(NAME_SERVERS, () -> Survey.of(client, Scope.ALL, this::read))
                    .map(answers -> answers.entrySet().stream()
                            .collect(Collectors.toMap(entry -> entry.getKey().name(), Map.Entry::getValue))));
        } catch (AdminException failure) {
            history.add(new Partial<>(Map.of(), List.of(failure.on(NAME_SERVERS))));
        } catch (RejectedExecutionException closed) {
            // The console stops.
        }
    }

    private GetActivity.Answer read(BrokerClient broker) {
        String address = broker.ref().address();
        return unlessRefused(
                address,
                () -> client.find(
                                address,
                                new GetActivity(),
                                ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                                GetActivity.Answer::decode)
                        .orElseThrow(() -> refuse(
                                address,
                                AdminException.rejected(broker.name()
                                        + " has no figures for charts, because it runs Apache RocketMQ"))));
    }

    private <T> T unlessRefused(String server, Supplier<T> query) {
        Refusal refusal = refusals.get(server);
        if (refusal != null) {
            throw refusal.cause;
        }
        try {
            return query.get();
        } catch (AdminException failure) {
            throw failure.hasCode(ResponseCode.NO_PERMISSION) ? refuse(server, failure) : failure;
        }
    }

    private AdminException refuse(String server, AdminException cause) {
        refusals.put(server, new Refusal(cause, client.clock().monotonicNanos()));
        return cause;
    }
}
