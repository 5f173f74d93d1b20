package io.pharos.admin.internal.doctor;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.group.GroupFinding;
import io.pharos.admin.internal.group.PopMembers;
import io.pharos.admin.internal.group.TopicKeys;
import io.pharos.admin.internal.topic.LiteTotals;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.lane.LaneInheritance;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.route.TopicConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Checks the groups that pop from one broker. */
final class PopChecks {
    private PopChecks() {}

    /** {@code online} are the groups with members at this master, whose progress {@link GroupChecks} checks. */
    static List<Finding> examine(
            BrokerClient broker, Map<String, GroupConfig> groups, Set<String> online, Predicate<String> mayBeStalled) {
        List<Finding> findings = new ArrayList<>();
        PopMembers.read(broker.client(), broker.ref().address()).ifPresent(answer -> {
            answer.unordered()
                    .forEach(read -> findings.add(Finding.ofGroup(
                            Finding.Check.UNORDERED_GROUP, read.group(), read.problem(), read.remedy())));

            findings.addAll(leftParents(broker));
            Set<String> active = Set.copyOf(answer.activeGroups());
            groups.values().stream()
                    .filter(group -> online.contains(group.name()) || active.contains(group.name()))
                    .flatMap(group -> TopicKeys.read(broker, LaneInheritance.apply(group, groups::get)).stream())
                    .forEach(topic -> topic.findings()
                            .forEach(found -> findings.add(Finding.ofGroup(
                                    Finding.Check.POP_MODE,
                                    topic.group(),
                                    found.problem(),
                                    requireNonNull(found.remedy())))));
            List<String> others = answer.activeGroups().stream()
                    .filter(group -> !online.contains(group) && mayBeStalled.test(group))
                    .sorted()
                    .toList();
            broker.client()
                    .map(others, group -> GroupFinding.readWithCauses(broker, group, null))
                    .forEach((group, stalls) ->
                            stalls.forEach(stall -> findings.add(GroupChecks.reported(broker, group, stall))));
        });
        return findings;
    }

    private static List<Finding> leftParents(BrokerClient broker) {
        boolean hasFormer = broker.runtime().hasFormerLiteParents();
        List<TopicConfig> candidates = broker.topics().values().stream()
                .filter(topic -> LiteTopics.isParent(topic)
                        || (hasFormer && ResourceNames.isUserTopic(topic.name(), broker.ref())))
                .toList();
        return broker.client().map(candidates, topic -> undeliverable(broker, topic)).values().stream()
                .flatMap(List::stream)
                .toList();
    }

    private static List<Finding> undeliverable(BrokerClient broker, TopicConfig topic) {
        String name = topic.name();
        List<Finding> findings = new ArrayList<>();
        LiteTotals.readIfParent(broker, topic).ifPresent(totals -> {
            totals.left()
                    .forEach(left -> findings.add(Finding.ofGroup(
                                    Finding.Check.LEFT_TOPIC,
                                    left.group(),
                                    broker + ": the group is no longer bound to topic " + name + ", where it has "
                                            + left.lag() + " unconsumed messages",
                                    LiteTotals.remedyForLeft(left.group(), name))
                            .inTopic(name)));
            totals.groups().stream()
                    .filter(bound -> bound.lag() > 0 && !LiteTopics.isParent(topic))
                    .forEach(bound -> findings.add(Finding.ofGroup(
                                    Finding.Check.LEFT_TOPIC,
                                    bound.group(),
                                    broker + ": the group cannot receive its " + bound.lag()
                                            + " unconsumed messages, because the type of topic " + name
                                            + " is no longer LITE",
                                    "run 'pharos topic update " + name
                                            + " --attribute message.type=LITE', or delete the group")
                            .inTopic(name)));
        });
        return findings;
    }
}
