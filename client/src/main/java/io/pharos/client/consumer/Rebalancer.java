package io.pharos.client.consumer;

import io.pharos.client.error.PharosException;
import io.pharos.client.internal.Heartbeats;
import io.pharos.client.internal.Route;
import io.pharos.protocol.broker.GetConsumerListByGroup;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.frame.Command;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes this member's share of one topic's queues. Call it under the consumer's lock. */
final class Rebalancer {
    /** Covers a lost notification. */
    private static final long PERIOD_NANOS = Duration.ofSeconds(10).toNanos();

    private final String topic;
    private final ConsumerContext context;
    private final Heartbeats heartbeats;
    private final Assignment assignment;
    private final MixedSubscriptions mixed;
    private boolean needed = true;
    private boolean inFlight;
    private long lastNanos;
    private int failures;
    private @Nullable PharosException lastFailure;

    private record MemberList(List<String> ids, @Nullable String difference) {
        static MemberList of(Command response) {
            return new MemberList(
                    GetConsumerListByGroup.Answer.decode(response.body()).clientIds(),
                    response.ext().get(GetConsumerListByGroup.DIFFERENCE));
        }
    }

    Rebalancer(
            String topic,
            ConsumerContext context,
            Heartbeats heartbeats,
            Assignment assignment,
            MixedSubscriptions mixed) {
        this.mixed = mixed;
        this.topic = topic;
        this.context = context;
        this.heartbeats = heartbeats;
        this.assignment = assignment;
    }

    /** Contiguous blocks of the sorted queues for the sorted members, as Apache's {@code AllocateMessageQueueAveragely}. */
    static List<MessageQueue> allocate(List<MessageQueue> queues, List<String> members, String self) {
        int index = members.stream().sorted().toList().indexOf(self);
        int each = queues.size() / members.size();
        int extra = queues.size() % members.size();
        int first = index * each + Math.min(index, extra);
        return queues.subList(first, first + each + (index < extra ? 1 : 0));
    }

    /** Why the members are unknown; null if they are known. One failure does not count, because a restart causes it. */
    @Nullable
    PharosException failure() {
        return failures > 1 ? lastFailure : null;
    }

    /** The members or the route may have changed. */
    void trigger() {
        needed = true;
        runIfDue();
    }

    void runIfDue() {
        Route route = context.routes.get(topic);
        if (route == null || inFlight || (!needed && context.nowNanos() - lastNanos < PERIOD_NANOS)) {
            return;
        }
        List<String> brokers =
                route.addresses().stream().filter(heartbeats::isRegistered).toList();
        if (route.exists() && context.settings.registers() && brokers.isEmpty()) {
            return;
        }
        needed = false;
        lastNanos = context.nowNanos();
        if (context.settings.broadcast() || !route.exists()) {
            assignment.assign(topic, route.readable());
        } else {
            requestMembers(brokers.get(failures % brokers.size()));
        }
    }

    private void requestMembers(String address) {
        inFlight = true;
        GetConsumerListByGroup request = new GetConsumerListByGroup(context.settings.group(), topic);
        context.guard.when(
                context.rpc
                        .callChecked(address, request, context.client.requestTimeout())
                        .thenApply(MemberList::of),
                list -> {
                    List<String> members = list.ids();
                    if (!members.contains(context.clientId)) {
                        retryLater(address);
                        return;
                    }
                    inFlight = false;
                    failures = 0;
                    lastFailure = null;
                    mixed.membersListed(topic, address, members, list.difference());
                    assignment.assign(topic, allocate(context.route(topic).readable(), members, context.clientId));
                    runIfDue();
                },
                failure -> {
                    context.failed("member list request", failure);
                    lastFailure = failure;
                    retryLater(address);
                });
    }

    /** The current queues stay assigned meanwhile. */
    private void retryLater(String address) {
        inFlight = false;
        needed = true;
        failures++;
        heartbeats.invalidate(address);
    }
}
