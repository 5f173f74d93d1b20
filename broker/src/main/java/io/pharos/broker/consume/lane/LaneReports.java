package io.pharos.broker.consume.lane;

import io.pharos.base.internal.RemoteWaits;
import io.pharos.broker.client.stats.Statistics;
import io.pharos.broker.consume.owed.OwedMessages;
import io.pharos.broker.core.metrics.BrokerMetrics;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.group.GetLanes;
import io.pharos.protocol.internal.group.GetLanes.Problem;
import io.pharos.protocol.internal.group.GetLanes.State;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.internal.options.Conflict;
import io.pharos.protocol.internal.options.Option;
import io.pharos.protocol.route.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shows a base group and its lanes side by side. Thread-safe; may read from disk. */
record LaneReports(
        LaneQueues queues,
        LaneDirectory directory,
        LaneConsumers consumers,
        LaneController controller,
        OwedMessages owed,
        Statistics statistics,
        LaneCounts counts) {
    /** See {@link GetLanes}. */
    List<GetLanes.Row> rows(String group) {
        String base = queues.baseOf(group);
        Map<String, LaneSettings> lanes = directory.of(base);
        if (lanes.isEmpty()) {
            return List.of();
        }
        Map<String, LaneCounts.Counts> totals = counts.current();
        List<GetLanes.Row> rows = new ArrayList<>();
        rows.add(row(base, "", State.BASE, List.of(), totals));
        lanes.forEach((lane, settings) ->
                rows.add(row(lane, settings.rule(), stateOf(lane, settings), problems(lane, settings), totals)));
        return rows;
    }

    /** Reads the messages that the next count of each lane's lag would have to read. Does not use tiered storage. */
    void prepareCounts() {
        RemoteWaits.run(
                RemoteWaits.never(0),
                () -> directory.all().entrySet().stream()
                        .flatMap(
                                lane -> Stream.of(lane.getKey(), lane.getValue().base()))
                        .distinct()
                        .forEach(owed::lagOf));
    }

    /** Registers the gauge of each lane's state. */
    void register(BrokerMetrics metrics) {
        metrics.gauges(
                "pharos_lane_open",
                "1 while a lane takes messages from its base group, otherwise 0.",
                List.of("consumer_group", "base_group"),
                gauge -> directory
                        .all()
                        .forEach((lane, settings) ->
                                gauge.call(openTopics(lane).isEmpty() ? 0 : 1, lane, settings.base())));
    }

    private List<String> openTopics(String lane) {
        return queues.table().unsettled(lane).stream()
                .filter(owners -> owners.isOpen(lane))
                .map(Ownership::topic)
                .sorted()
                .toList();
    }

    private State stateOf(String lane, LaneSettings settings) {
        List<Ownership> unsettled = queues.table().unsettled(lane);
        if (!unsettled.isEmpty()) {
            return !settings.closed() && unsettled.stream().allMatch(owners -> owners.isOpen(lane))
                    ? State.OPEN
                    : State.CLOSING;
        }
        // Only retries that are due can be left.
        if (directory.groups().contains(settings.base()) && owed.lagOf(lane) > 0) {
            return State.CLOSING;
        }
        return settings.closed() ? State.CLOSED : State.IDLE;
    }

    private GetLanes.Row row(
            String group, String rule, State state, List<Problem> problems, Map<String, LaneCounts.Counts> totals) {
        Set<String> topics = owed.topicsOf(group);
        topics.addAll(owed.retryTopics().of(group));
        LaneCounts.Counts total = totals.getOrDefault(group, LaneCounts.Counts.ZERO);
        return new GetLanes.Row(
                group,
                rule,
                state,
                openTopics(group),
                owed.lagOf(group),
                topics.stream()
                        .mapToDouble(topic -> statistics.getTps(group, topic))
                        .sum(),
                total.delivered(),
                total.failures(),
                total.deadLetters(),
                problems);
    }

    private List<Problem> problems(String lane, LaneSettings settings) {
        Problem obstacle = controller.obstacle(lane, settings);
        if (obstacle != null) {
            return List.of(new Problem("cannot open: " + obstacle.problem(), obstacle.remedy()));
        }
        List<Problem> problems = new ArrayList<>();
        String base = settings.base();
        Map<String, String> own = subscriptions(lane);
        Map<String, String> ofBase = subscriptions(base);
        if (!own.isEmpty() && !ofBase.isEmpty() && !own.equals(ofBase)) {
            problems.add(new Problem(
                    "subscribes to " + Quoted.bounded(own.toString()) + ", but its base group " + base + " to "
                            + Quoted.bounded(ofBase.toString()),
                    "give both the same subscriptions; no group gets a message that its owner's filter rejects"));
        }
        List<String> open = openTopics(lane);
        if (open.stream().anyMatch(topic -> consumers.isOrdered(base, topic))) {
            Conflict.between(Option.of(settings), Option.ORDERLY)
                    .ifPresent(found -> problems.add(new Problem("has no order: " + found.problem(), found.remedy())));
        }
        if (open.stream().anyMatch(topic -> consumers.readsRetries(lane, topic))
                && consumers.members(base).stream()
                        .anyMatch(member ->
                                "CONSUME_ACTIVELY".equals(member.membership().consumeType())
                                        && !member.subscriptions().containsKey(Names.RETRY + base))) {
            problems.add(new Problem(
                    "can leave retries, which the polling consumers of its base group " + base + " do not read",
                    "use the same kind of consumer in both groups"));
        }
        return problems;
    }

    private Map<String, String> subscriptions(String group) {
        Map<String, String> filters = new TreeMap<>();
        consumers.popConsumers(group).forEach(consumer -> filters.put(consumer.topic(), consumer.expression()));
        consumers
                .members(group)
                .forEach(member -> member.subscriptions()
                        .forEach((topic, subscription) -> filters.put(topic, subscription.expression())));
        filters.keySet().removeIf(topic -> topic.startsWith(Names.RETRY));
        // The order of tags and the spaces between them do not matter.
        filters.replaceAll((topic, filter) -> filter.isBlank()
                ? "*"
                : Stream.of(filter.split("\\|\\|", -1))
                        .map(String::strip)
                        .sorted()
                        .collect(Collectors.joining("||")));
        return filters;
    }
}
