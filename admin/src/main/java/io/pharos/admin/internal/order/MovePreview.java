package io.pharos.admin.internal.order;

import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.internal.order.Gathering;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.LimitSlots.Intent;
import io.pharos.protocol.internal.order.LimitSlots.Limits;
import io.pharos.protocol.internal.order.WantedSlots;
import io.pharos.protocol.internal.pop.GetBlockedKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What a move of a topic's keys means for its consumer groups. A broker that does not respond, or denies a query, is left out. */
final class MovePreview {
    private static final int MAX_GROUPS = 10;

    /** Fewer attempts are ordinary retries. */
    private static final int FAILING_ATTEMPTS = 3;

    private MovePreview() {}

    /** {@code statuses} are from a query for all topics, which names only each topic's own groups. */
    static List<String> of(
            AdminClient client, TopicSlots slots, Map<BrokerClient, GetSlots.Status> statuses, Limits after) {
        String topic = slots.name();
        WantedSlots wanted = slots.wanted(after);
        long routeSeconds = wanted.gathers() ? slots.routeSeconds() : 0;
        Set<Long> hashes = statuses.values().stream()
                .flatMap(status -> status.readers().started().stream())
                .collect(Collectors.toSet());
        StringBuilder waits = new StringBuilder();
        StringBuilder lags = new StringBuilder();
        List<String> failing = new ArrayList<>();
        for (String group : namesOf(client, statuses.keySet(), hashes).stream()
                .limit(MAX_GROUPS)
                .toList()) {
            long lagSeconds = max(client, statuses.keySet(), broker -> lagSeconds(broker, group, topic));
            waits.append("; group %s waits %s %d s"
                    .formatted(group, routeSeconds > 0 ? "at least" : "about", Math.max(1, routeSeconds + lagSeconds)));
            lags.append("; group %s is %d s behind".formatted(group, lagSeconds));
            statuses.keySet()
                    .forEach(broker -> failingMessage(broker, group, topic)
                            .ifPresent(message -> failing.add("warning: in group " + group + ", " + message
                                    + "; moved keys wait until it is finished or skipped")));
        }
        List<String> lines = new ArrayList<>();
        if (wanted.gathers() || wanted.waitsForBacklog()) {
            String way = wanted.gathers() ? wayOf(slots, after, routeSeconds) : " for Pharos's client, gRPC and HTTP";
            lines.add("the keys of topic " + topic + " move in order" + way + waits);
            lines.addAll(failing);
        }
        if (!wanted.gathers() && wanted.hasRoutedProducers() && wanted.gathering() != Gathering.NO_PROCESS) {
            lines.add("warning: the keys of topic " + topic
                    + " move without order for producers that follow routes, because "
                    + reasonOf(wanted.gathering()) + lags
                    + "; newer messages can overtake that backlog, so let the consumers"
                    + " catch up first, or use replicas, with which a restart moves no key; " + KeyMoves.LIMITS);
        }
        return lines;
    }

    private static String wayOf(TopicSlots slots, Limits after, long seconds) {
        if (after.intent() == Intent.RESTART && slots.wanted(after).mayPublishOrderConf()) {
            return ", to the other broker groups and back, in one step of %d s each".formatted(seconds);
        }
        return slots.expectsDetour(after)
                ? ", through the queues of one broker group, in two or three steps of %d s".formatted(seconds)
                : ", through one queue for about %d s, so an orderly consumer processes about %d s of all its messages in one thread"
                        .formatted(2 * seconds, seconds);
    }

    private static String reasonOf(Gathering gathering) {
        return switch (gathering) {
            case NEVER -> "the topic has " + Gathering.ATTRIBUTE + "=never";
            case SEVERAL_PROCESSES ->
                "several such processes send to it, and it lacks " + Gathering.ATTRIBUTE + "=always";
            case UNKNOWN -> "its masters have just started, and cannot count those yet";
            default -> "one of its broker groups is down or full";
        };
    }

    /** See {@link GetSlots.Readers#hashOf}. */
    static Set<String> namesOf(AdminClient client, Set<BrokerClient> brokers, Set<Long> hashes) {
        return client.gather(brokers, BrokerClient::groups).value().values().stream()
                .flatMap(table -> table.keySet().stream())
                .filter(name -> hashes.contains(GetSlots.Readers.hashOf(name)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    static long max(AdminClient client, Set<BrokerClient> brokers, Function<BrokerClient, Long> query) {
        return client.gather(brokers, query).value().values().stream().reduce(0L, Math::max);
    }

    private static long lagSeconds(BrokerClient broker, String group, String topic) {
        Command response = broker.call(new GetGroupLag(group, topic));
        return requireNonNullElse(GetGroupLag.ageMillis(response.ext()), 0L) / 1_000;
    }

    /** Describes a message on which a group makes no progress at a broker. */
    static Optional<String> failingMessage(BrokerClient broker, String group, String topic) {
        return AdminClient.attempt(broker, same -> findFailing(broker, group, topic))
                .value()
                .flatMap(found -> found);
    }

    private static Optional<String> findFailing(BrokerClient broker, String group, String topic) {
        return broker.read(new GetBlockedKeys(group, topic, null), GetBlockedKeys.Answer::decode).keys().stream()
                .filter(key -> key.attempts() >= FAILING_ATTEMPTS)
                .map(key -> "message %s of key %s on %s is in its attempt %d"
                        .formatted(
                                Quoted.bounded(key.messageId()),
                                Quoted.bounded(key.key()),
                                broker.name(),
                                key.attempts()))
                .findFirst()
                .or(() -> broker.stalls(group).stream()
                        .filter(stall -> stall.topic().equals(topic))
                        .map(stall ->
                                "queue %d on %s was %s".formatted(stall.queueId(), broker.name(), stall.problem()))
                        .findFirst());
    }
}
