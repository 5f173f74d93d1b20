package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.pop.ListPopRetries;
import io.pharos.protocol.internal.pop.ListPopRetries.Retry;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The popped messages on a draining broker that wait for their next attempt. Not thread-safe.
 *
 * <p>For retries that go to an Apache broker, a consumer group counts as popping if no member pulls its retries, and
 * the source or the target has a trace of its pops.
 */
final class PopRetries {
    /** A consumer that only works on a message acknowledges it, or extends its invisible time again. */
    private static final long SETTLE_NANOS = Duration.ofSeconds(5).toNanos();

    private final BrokerClient broker;

    /** Since when each has been unchanged. */
    private Map<Retry, Long> sinceNanos = Map.of();

    PopRetries(BrokerClient broker) {
        this.broker = broker;
    }

    /** Reads them again. Apache RocketMQ reports none. */
    void refresh() {
        long now = broker.client().clock().monotonicNanos();
        Map<Retry, Long> current = new LinkedHashMap<>();
        broker.client()
                .find(
                        broker.ref().address(),
                        new ListPopRetries(),
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                        ListPopRetries::decode)
                .orElse(List.of())
                .forEach(retry -> current.put(retry, sinceNanos.getOrDefault(retry, now)));
        sinceNanos = current;
    }

    /** Those that are due after a time, and whose move breaks no order. */
    List<Retry> movable(long dueAfterMillis) {
        long now = broker.client().clock().monotonicNanos();
        return sinceNanos.entrySet().stream()
                .filter(retry -> now - retry.getValue() >= SETTLE_NANOS)
                .map(Map.Entry::getKey)
                .filter(retry -> !retry.ordered() && retry.dueMillis() > dueAfterMillis)
                .toList();
    }

    /** Why a group's messages of a topic stay unconsumed; empty if none waits for a retry. */
    Optional<String> explain(GroupTopic key, boolean handover) {
        List<Retry> retries = sinceNanos.keySet().stream()
                .filter(retry ->
                        retry.group().equals(key.group()) && retry.topic().equals(key.topic()))
                .toList();
        if (retries.isEmpty()) {
            return Optional.empty();
        }
        String remedy = handover ? "" : ", which --handover moves";
        return Optional.of(retries.size() + " wait for a retry"
                + (retries.stream().anyMatch(Retry::ordered)
                        ? ", and stay to keep their order: fix the consumer, or run 'pharos group skip'"
                        : remedy));
    }

    /** The topic that the consumer named. */
    static String originOf(Retry retry, MessageRecord record) {
        String prefix = Names.RETRY + retry.group();
        if (!retry.topic().startsWith(prefix)) {
            return retry.topic();
        }
        return retry.topic().equals(prefix)
                ? Objects.requireNonNullElse(
                        MessageProperties.get(record.properties(), MessageProperties.RETRY_TOPIC), prefix)
                : retry.topic().substring(prefix.length() + 1);
    }

    /** Acknowledges a message that another broker has taken over. */
    void release(Retry retry, String origin) {
        PopReceipt receipt = new PopReceipt(
                retry.offset(),
                retry.popTime(),
                0,
                0,
                PopReceipt.retryFlag(retry.topic()),
                broker.name(),
                retry.queueId(),
                retry.offset());
        // It may have been delivered again meanwhile, and then arrives twice.
        broker.call(AckMessage.of(retry.group(), origin, receipt), PopCodes.NO_MESSAGE);
    }
}
