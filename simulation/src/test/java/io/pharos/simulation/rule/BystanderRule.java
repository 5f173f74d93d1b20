package io.pharos.simulation.rule;

import io.pharos.protocol.broker.MessageQueue;
import io.pharos.simulation.client.Applications;
import io.pharos.simulation.history.Command;
import io.pharos.simulation.history.History;
import io.pharos.simulation.history.Outage;
import io.pharos.simulation.history.Reading;
import io.pharos.simulation.history.Send;
import io.pharos.simulation.scenario.Names;
import io.pharos.simulation.scenario.Step;
import io.pharos.simulation.scenario.Step.Verb;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * A bystander notices nothing. Once the clients have their next route after a fault, no send without a key fails, and no
 * consumer waits for a server from which it needs nothing. No group that keeps up is held, unless keys gather. Each writable queue gets its share.
 */
public final class BystanderRule {
    /** Keys that gather take two steps of 35 s, for which ordered groups wait. */
    private static final double ORDERED_WAIT_SECONDS = 2 * 35 + 15;

    /** Offsets and the end of a move reach the other groups in this time. */
    private static final double QUIET_SECONDS = 15;

    /** A barrier opens sooner after the consumer's next commit. */
    private static final double PAUSE_SECONDS = 7;

    private final History history;
    private final Conditions conditions;
    private final Changes changes;
    private final LossRule loss;
    private final Lag lag;

    public BystanderRule(History history, Conditions conditions, Changes changes) {
        this.history = history;
        this.conditions = conditions;
        this.changes = changes;
        loss = new LossRule(history);
        lag = new Lag(history, changes);
    }

    public Stream<Finding> check() {
        return Stream.concat(
                failedSends(),
                history.readings.stream().flatMap(reading -> Stream.concat(delays(reading), holds(reading))));
    }

    private Stream<Finding> holds(Reading reading) {
        return reading.processed.entrySet().stream()
                .filter(done -> reading.isOrdered && loss.isOwed(done.getKey()))
                .filter(done -> lag.isHeld(reading, done.getKey(), done.getValue()))
                .limit(1)
                .map(done -> Finding.of(
                        Finding.Kind.GROUP_HELD,
                        reading.group,
                        "%s was processed only at %.1f s",
                        done.getKey(),
                        done.getValue()));
    }

    private Stream<Finding> failedSends() {
        return history.sends.stream()
                .filter(send -> send.key == null && !send.topic.equals(Names.SCRATCH))
                .filter(send -> send.failure() != null || hasVanished(send))
                .filter(send -> !awaitsMissedChange(send))
                .filter(send -> (conditions.isSettled(send.start(), send.end() + 1) || hasAnotherGroupToTry(send))
                        && conditions.acceptsSends(send.start(), send.end() + 1))
                .map(send -> Finding.of(Finding.Kind.SEND_FAILED, send.client, "%s", send));
    }

    /** A synchronous send survives a broker's death at once, also while the keys pass through a group that joins or is drained. */
    private boolean hasAnotherGroupToTry(Send send) {
        return send.client.equals("apache-sync")
                && history.outages.size() == 1
                && history.outages.stream().allMatch(outage -> outage.kind == Verb.KILL && outage.group != null)
                && history.commands.stream()
                        .noneMatch(command -> command.is("topic update")
                                || command.is("fence")
                                || command.is("config set")
                                || command.is("mqadmin")
                                || command.is("restart")
                                || command.exitCode() == Command.INTERRUPTED)
                && history.sends.stream().noneMatch(other -> other.program().matches("(go|proxy)-keyed"));
    }

    /** A group refuses a topic that has changed in its absence, while a group that may have the change is down. A one-way send gets no reason. */
    private boolean awaitsMissedChange(Send send) {
        boolean isRefusal = send.failure() == null
                ? history.commands("topic update " + send.topic)
                        .anyMatch(update -> update.start() < send.start() && update.output.indexOf("catches up") >= 0)
                : String.valueOf(send.failure()).contains("topic " + send.topic + " has changed");
        return isRefusal
                && conditions
                        .groups()
                        .anyMatch(group -> conditions.isMember(group, send.start())
                                && !conditions.serves(group, send.start(), send.end()));
    }

    private boolean hasVanished(Send oneWay) {
        return !oneWay.isAcknowledged()
                && Double.isFinite(oneWay.end())
                && history.rewinds.stream()
                        .noneMatch(rewind -> oneWay.overlaps(rewind.snapshotTime() - 1, rewind.time()))
                && history.readings.stream().noneMatch(reading -> reading.processed.containsKey(oneWay));
    }

    private Stream<Finding> delays(Reading reading) {
        return history.sends.stream()
                .filter(send -> send.topic.equals(Names.ORDERS) && reading.topic.equals(Names.ORDERS))
                .filter(send -> reading.processedAt(send) > send.end() + maxWait(reading, send) && loss.isOwed(send))
                .filter(send ->
                        hadNoReasonToWait(reading, send, maxWait(reading, send)) && !isBusyWithReplay(reading, send))
                .map(send -> Finding.of(
                        Finding.Kind.DELIVERY_DELAYED,
                        reading.group,
                        "%s was processed only at %.1f s",
                        send,
                        reading.processedAt(send)));
    }

    private double maxWait(Reading reading, Send send) {
        return reading.isOrdered
                        && changes.gatherers(send.end(), send.end() + ORDERED_WAIT_SECONDS)
                                .findAny()
                                .isPresent()
                ? ORDERED_WAIT_SECONDS
                : Lag.DISCOVERY_SECONDS;
    }

    /** Whether a group had yet to catch up after the start of its replay, and worked without a pause until it reached a message. */
    private static boolean isBusyWithReplay(Reading reading, Send send) {
        double last = send.end();
        boolean hadBacklog = false;
        for (Map.Entry<Send, Double> done : reading.processed.entrySet()) {
            if (done.getValue() > last && done.getValue() < last + PAUSE_SECONDS) {
                last = done.getValue();
                hadBacklog |= done.getKey().end() < Math.max(reading.start(), send.end() - Lag.DISCOVERY_SECONDS);
            }
        }
        return reading.isReplay && hadBacklog && last >= reading.processedAt(send);
    }

    private boolean hadNoReasonToWait(Reading reading, Send send, double limit) {
        double from = send.end();
        double to = from + limit;
        // A fault that has just begun is allowed for by the limit.
        if (!reading.runsThroughout(from - Conditions.SETTLING_SECONDS, to)
                || !conditions.isSettled(from + Conditions.SETTLING_SECONDS, to)
                || !conditions.serves(send.queue().brokerName(), from - Conditions.SETTLING_SECONDS, to)) {
            return false;
        }
        return !mayWaitForKeys(reading, to)
                || (history.commands.stream().noneMatch(command -> !command.is("doctor") && command.overlaps(from, to))
                        && history.outages.stream()
                                .filter(outage -> outage.group != null && outage.overlaps(from, to))
                                .allMatch(outage -> wasFinishedWith(reading, outage, to)));
    }

    /** No group waits on account of the producers that follow routes, unless their keys have gathered. */
    private boolean mayWaitForKeys(Reading reading, double time) {
        return reading.isOrdered
                && (changes.firstNamedKey() < time
                        || changes.gatherers(0, time).findAny().isPresent());
    }

    /** Whether a group had finished what a broker had stored until the last move, well before that broker failed. */
    private boolean wasFinishedWith(Reading reading, Outage outage, double time) {
        // An earlier outage can have put a move off.
        double moved = history.outages.stream()
                .filter(other -> other.start() < outage.start() - 1)
                .mapToDouble(other -> other.end() + Conditions.SETTLING_SECONDS)
                .reduce(changes.lastEndBefore(time) + PAUSE_SECONDS, Math::max);
        double quietSince = outage.start() - QUIET_SECONDS;
        return moved < quietSince
                && reading.runsThroughout(quietSince - PAUSE_SECONDS, outage.start())
                && history.sends.stream()
                        .filter(send -> send.topic.equals(reading.topic) && send.start() < moved)
                        .filter(send -> !send.isAcknowledged()
                                || send.queue().brokerName().equals(outage.group))
                        .allMatch(send -> send.isAcknowledged()
                                ? reading.processedAt(send) < quietSince
                                : send.end() < quietSince);
    }

    /** Judges a scenario's own limit, and writes the measured time to the history. */
    public static Stream<Finding> checkLimit(History history, Step limit) {
        DoubleStream times = limit.word(0).equals("command")
                ? history.commands.stream().mapToDouble(command -> command.end() - command.start())
                : history.readings.stream()
                        .filter(reading -> !reading.group.startsWith("audit-"))
                        .flatMap(reading -> reading.processed.entrySet().stream())
                        .filter(done -> !done.getKey().client.equals(Applications.SAMPLE))
                        .mapToDouble(done -> done.getValue() - done.getKey().start());
        double longest = times.max().orElse(0);
        Finding finding = Finding.of(Finding.Kind.LIMIT_EXCEEDED, limit.word(0), "the longest took %.1f s", longest);
        history.note(limit + ": " + finding.detail());
        return longest > limit.number(1) ? Stream.of(finding) : Stream.empty();
    }

    /** Judges where the messages of many distinct keys went. */
    public static Stream<Finding> checkShares(List<Send> sample, List<MessageQueue> writable) {
        Map<MessageQueue, Long> counts = sample.stream()
                .filter(Send::isAcknowledged)
                .collect(Collectors.groupingBy(Send::queue, Collectors.counting()));
        String shares = writable.stream()
                .map(queue -> queue.brokerName() + "/" + queue.queueId() + "=" + counts.getOrDefault(queue, 0L))
                .collect(Collectors.joining(" "));
        boolean hasIdleGroup = writable.stream()
                .anyMatch(queue -> counts.keySet().stream()
                        .noneMatch(used -> used.brokerName().equals(queue.brokerName())));
        double mean = (double) sample.size() / writable.size();
        // Five standard deviations leave no doubt, and a queue without a slot gets nothing at all.
        boolean isUneven = writable.stream()
                .mapToLong(queue -> counts.getOrDefault(queue, 0L))
                .anyMatch(count -> count == 0 || Math.abs(count - mean) > 5 * Math.sqrt(mean));
        if (!isUneven) {
            return Stream.empty();
        }
        return Stream.of(Finding.of(
                hasIdleGroup ? Finding.Kind.IDLE_GROUP : Finding.Kind.UNEVEN_QUEUES, Names.ORDERS, "%s", shares));
    }
}
