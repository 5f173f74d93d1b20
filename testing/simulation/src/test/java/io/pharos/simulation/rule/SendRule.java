package io.pharos.simulation.rule;

import io.pharos.protocol.broker.MessageQueue;
import io.pharos.simulation.history.Command;
import io.pharos.simulation.history.History;
import io.pharos.simulation.history.Send;
import io.pharos.simulation.scenario.Names;
import io.pharos.simulation.scenario.Step.Verb;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** No send fails while a broker group that can store it runs, once its client has had time to notice a fault. */
public final class SendRule {
    private static final Pattern STORED_WITHOUT_SLAVE =
            Pattern.compile("stored on the master only|with code 12|SLAVE_NOT_AVAILABLE|FLUSH_SLAVE_TIMEOUT");

    private final History history;
    private final Conditions conditions;
    private final Changes changes;
    private final Excuses excuses;

    public SendRule(History history, Conditions conditions, Changes changes, Excuses excuses) {
        this.history = history;
        this.conditions = conditions;
        this.changes = changes;
        this.excuses = excuses;
    }

    public Stream<Finding> check() {
        return history.sends.stream()
                .filter(send -> !send.topic.equals(Names.SCRATCH))
                .filter(send -> send.failure() != null || hasVanished(send))
                .filter(send -> excuses.isMissing(excuseFor(send)))
                .map(send -> Finding.of(Finding.Kind.SEND_FAILED, send.program(), "%s", send));
    }

    private Excuse excuseFor(Send send) {
        double from = send.start();
        double to = send.end() + 1;
        double settling = send.followsRoutes() ? Conditions.SETTLING_SECONDS : Conditions.NOTICE_SECONDS;
        if (awaitsMissedChange(send)) {
            return Excuse.CHANGE_MISSED;
        }
        if (lacksSlave(send)) {
            return Excuse.SLAVE_MISSING;
        }
        if (!conditions.acceptsSends(from, to)) {
            return Excuse.GROUP_DOWN;
        }
        Predicate<String> needed = groupsOf(send);
        if (send.namesKey()
                && conditions
                        .groups()
                        .filter(group -> needed.test(group) && conditions.isMember(group, from))
                        .anyMatch(group -> !conditions.serves(group, from - settling, to))) {
            return Excuse.GROUP_DOWN;
        }
        return hasAnotherGroupToTry(send) ? null : conditions.disturbance(needed, settling, from, to);
    }

    /** No client tries another broker group after a response that says that the message is stored. */
    private boolean lacksSlave(Send send) {
        return STORED_WITHOUT_SLAVE.matcher(String.valueOf(send.failure())).find()
                && conditions
                        .groups()
                        .filter(conditions::needsSlave)
                        .anyMatch(group ->
                                !conditions.serves(group, send.start() - Conditions.NOTICE_SECONDS, send.end()));
    }

    /** A key that a send names needs only its own broker group, unless keys have moved since its last send. */
    private Predicate<String> groupsOf(Send send) {
        return history.sends.subList(0, send.id).stream()
                .filter(earlier -> send.namesKey() && send.key.equals(earlier.key) && earlier.isAcknowledged())
                .reduce((first, second) -> second)
                .filter(last -> !send.isByHttp() && changes.lastEndBefore(send.end()) < last.start() - 15)
                .<Predicate<String>>map(last -> last::mayBeIn)
                .orElse(any -> true);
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
        LossRule loss = new LossRule(history, conditions);
        return oneWay.program().equals("apache-oneway")
                && conditions.groups().allMatch(group -> loss.excuseFor(group, oneWay.start(), oneWay.end()) == null)
                && history.rewinds.stream()
                        .noneMatch(rewind -> oneWay.overlaps(rewind.snapshotTime() - 1, rewind.time()))
                && history.readings.stream().noneMatch(reading -> reading.processed.containsKey(oneWay));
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
