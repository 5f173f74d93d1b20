package io.pharos.admin.internal.group;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.backoff.RetryBackoff;
import io.pharos.protocol.internal.group.GetFailures;
import io.pharos.protocol.internal.group.GetRetryStatus;
import io.pharos.protocol.internal.retry.RetryPolicy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A group's retry policy, and what it leads to on all its brokers.
 *
 * @param failing the most urgent first; only those of the topics that the caller may read
 */
public record GroupRetries(Policy policy, List<Failing> failing) {
    /**
     * As {@link RetryPolicy}.
     *
     * @param overrides the members that do not follow it
     */
    public record Policy(
            int maxRetries,
            @Nullable String backoff,
            boolean limitsApacheClients,
            List<GetRetryStatus.Member> overrides) {}

    /**
     * As {@link GetFailures.Failure}.
     *
     * @param key null unless the message blocks one of the keys that wait longest
     * @param waiting the later messages of its key or its ordered queue
     */
    public record Failing(
            String messageId,
            String topic,
            String broker,
            @Nullable String key,
            int attempt,
            Instant failed,
            Instant next,
            long waiting,
            @Nullable String cause) {}

    private record OnBroker(
            @Nullable GroupConfig config, List<GetRetryStatus.Member> overrides, List<GetFailures.Failure> failures) {}

    static Partial<GroupRetries> read(AdminClient client, Scope scope, String group, List<GroupKeys.Key> keys) {
        return Survey.of(client, scope, broker -> {
                    GetRetryStatus.Answer status = client.find(
                                    broker.ref().address(),
                                    new GetRetryStatus(group),
                                    ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                                    GetRetryStatus.Answer::decode)
                            .orElse(GetRetryStatus.Answer.NONE);
                    return new OnBroker(
                            broker.groupsFor(group).get(group),
                            status.members(),
                            status.topics().stream()
                                    .flatMap(topic -> failuresOf(broker, group, topic).stream())
                                    .toList());
                })
                .map(all -> new GroupRetries(policyOf(all.values()), failingOf(all, keys)));
    }

    /** Empty if the broker records none, or the caller may not read the topic. */
    static List<GetFailures.Failure> failuresOf(BrokerClient broker, String group, String topic) {
        try {
            return broker.client()
                    .find(
                            broker.ref().address(),
                            new GetFailures(group, topic),
                            ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                            GetFailures::decodeFailures)
                    .orElse(List.of());
        } catch (AdminException refused) {
            if (!refused.isMissingRight()) {
                throw refused;
            }
            return List.of();
        }
    }

    /** If brokers differ, which {@code doctor} reports, one with a policy is shown. */
    private static Policy policyOf(Collection<OnBroker> brokers) {
        RetryPolicy policy = brokers.stream()
                .map(broker -> RetryPolicy.of(broker.config))
                .filter(each -> !each.equals(RetryPolicy.DEFAULT))
                .findFirst()
                .orElse(RetryPolicy.DEFAULT);
        Map<String, GetRetryStatus.Member> overrides = new TreeMap<>();
        brokers.forEach(broker -> broker.overrides.forEach(member -> overrides.put(member.clientId(), member)));
        RetryBackoff backoff = policy.backoff();
        return new Policy(
                policy.maxRetries(),
                backoff == null ? null : backoff.text(),
                policy.limitsApacheClients(),
                List.copyOf(overrides.values()));
    }

    private static List<Failing> failingOf(Map<BrokerClient, OnBroker> brokers, List<GroupKeys.Key> keys) {
        List<Failing> all = new ArrayList<>();
        brokers.forEach((broker, found) -> found.failures.forEach(failure -> {
            Optional<GroupKeys.Key> key = keys.stream()
                    .filter(each -> each.messageId().equals(failure.messageId()))
                    .findFirst();
            all.add(new Failing(
                    failure.messageId(),
                    failure.topic(),
                    broker.name(),
                    key.map(GroupKeys.Key::key).orElse(null),
                    failure.attempt(),
                    Instant.ofEpochMilli(failure.failedAt()),
                    Instant.ofEpochMilli(failure.nextAt()),
                    key.map(GroupKeys.Key::waiting).orElse(failure.waiting()),
                    failure.cause()));
        }));
        return all.stream()
                .sorted(Comparator.comparingLong(Failing::waiting)
                        .thenComparingInt(Failing::attempt)
                        .reversed())
                .limit(GetFailures.MAX_FAILURES)
                .toList();
    }
}
