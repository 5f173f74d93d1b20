package io.pharos.app.group;

import io.pharos.admin.internal.group.GroupRetries;
import io.pharos.app.cli.Output;
import io.pharos.app.cli.Table;
import io.pharos.protocol.internal.group.GetRetryStatus;
import io.pharos.protocol.internal.retry.RetryPolicy;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints a group's retry policy and its failing messages. */
final class RetryText {
    private RetryText() {}

    static void printPolicy(Output out, GroupRetries.Policy policy) {
        String backoff = Objects.requireNonNullElse(policy.backoff(), "each consumer's default");
        out.line("Retry policy: " + policy.maxRetries() + " retries" + exceptionsTo(policy) + "; backoff: " + backoff);
        policy.overrides().forEach(member -> out.line("Override: " + member.clientId() + " " + describe(member)));
    }

    private static String exceptionsTo(GroupRetries.Policy policy) {
        if (policy.maxRetries() == RetryPolicy.DEFAULT_RETRIES) {
            return " (the default; ordered consumers that pull have no limit)";
        }
        if (policy.maxRetries() < 0) {
            return " (none by pop; consumers that pull keep their defaults)";
        }
        return policy.limitsApacheClients()
                ? ""
                : " (not for Apache RocketMQ's consumers that pull, until you set it with 'pharos group update')";
    }

    private static String describe(GetRetryStatus.Member member) {
        if (member.retriesUnseen()) {
            return "is an orderly consumer that cannot follow the policy, and does not report its retries";
        }
        return Stream.concat(
                        Stream.ofNullable(member.maxRetries()).map(limit -> "limit of " + limit),
                        Stream.ofNullable(member.delays()).map(delays -> "delay of " + delays))
                .collect(Collectors.joining(" and ", "has its own ", ""));
    }

    static void printFailing(Output out, List<GroupRetries.Failing> failing) {
        if (!failing.isEmpty()) {
            Table table = new Table("FAILING-MESSAGE", "TOPIC", "KEY", "ATTEMPT", "FAILED", "NEXT", "WAITING", "CAUSE");
            failing.forEach(each -> table.row(
                    each.messageId(),
                    each.topic(),
                    each.key(),
                    each.attempt(),
                    each.failed(),
                    each.next(),
                    each.waiting(),
                    each.cause()));
            out.line("");
            out.table(table);
        }
    }
}
