package io.pharos.admin.internal.doctor;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.doctor.Finding.Check;
import io.pharos.admin.internal.group.GroupFinding;
import io.pharos.admin.internal.group.GroupPauses;
import io.pharos.admin.internal.group.LeftTopic;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.broker.ClientConnection;
import io.pharos.protocol.broker.ConsumerConnections;
import io.pharos.protocol.broker.GetConsumerRunningInfo;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.internal.group.ListGroupLags;
import io.pharos.protocol.internal.pause.GroupPause;
import io.pharos.protocol.internal.refusal.KnownRemarks;
import io.pharos.protocol.route.Names;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks the online consumer groups of one broker. */
final class GroupChecks {
    private static final String SAME_SUBSCRIPTION =
            "give all members the same topics and filters, or use separate groups";

    private GroupChecks() {}

    static List<Finding> examine(BrokerClient broker) {
        boolean reportsFindings = broker.runtime().isPharos();
        List<Finding> findings = new ArrayList<>();
        Map<String, GroupConfig> groups = broker.groups();
        groups.values().stream().filter(GroupPause::isPaused).forEach(group -> findings.add(paused(group.name())));
        Optional<List<ListGroupLags.Group>> listed = broker.groupLags();
        Map<String, ConsumerConnections> online =
                broker.onlineGroups(listed.map(all -> namesOf(all, group -> group.online() != null && isSuspect(group)))
                        .orElse(groups.keySet()));
        Set<String> withFindings = listed.map(all -> namesOf(all, ListGroupLags.Group::hasFindings))
                .orElse(null);
        findings.addAll(PopChecks.examine(
                broker,
                groups,
                listed.map(all -> namesOf(all, group -> group.online() != null)).orElse(online.keySet()),
                group -> withFindings == null || withFindings.contains(group)));
        if (reportsFindings) {
            broker.client()
                    .map(online.keySet(), group -> leftTopics(broker, group))
                    .values()
                    .forEach(findings::addAll);
        }
        Map<String, List<GroupFinding>> reported = reportsFindings
                ? broker.client()
                        .map(
                                online.keySet(),
                                group -> GroupFinding.readWithCauses(broker, group, requireNonNull(online.get(group))))
                : Map.of();
        online.forEach((group, members) -> {
            reported.getOrDefault(group, List.of()).stream()
                    .filter(finding -> !KnownRemarks.isDuplicateClientId(finding.problem()))
                    .forEach(finding -> findings.add(reported(broker, group, finding)));
            if (!"BROADCASTING".equals(members.messageModel())) {
                Set<String> ids = new TreeSet<>();
                for (ClientConnection member : members.connections()) {
                    if (!ids.add(String.valueOf(member.clientId()))) {
                        findings.add(Finding.ofGroup(
                                Check.DUPLICATE_CLIENT_ID,
                                group,
                                "several consumers use the client id " + member.clientId() + " and get the same queues",
                                "give each process its own instanceName"));
                    }
                }
                if (!reportsFindings && ids.size() > 1) {
                    findings.addAll(compareSubscriptions(broker, group, ids));
                }
            }
        });
        return findings;
    }

    private static Set<String> namesOf(List<ListGroupLags.Group> groups, Predicate<ListGroupLags.Group> selected) {
        return groups.stream().filter(selected).map(ListGroupLags.Group::name).collect(Collectors.toSet());
    }

    /** Only such a group costs further requests. */
    private static boolean isSuspect(ListGroupLags.Group group) {
        List<String> ids = requireNonNull(group.online()).clientIds();
        return group.hasFindings()
                || Set.copyOf(ids).size() < ids.size()
                || group.topics().stream().anyMatch(topic -> topic.left() && topic.unconsumed() > 0);
    }

    private static Finding paused(String group) {
        return Finding.ofGroup(
                Check.PAUSED_GROUP,
                group,
                "the group is paused, and retention does not wait for it",
                GroupPauses.remedy(group));
    }

    private static List<Finding> leftTopics(BrokerClient broker, String group) {
        Stream<GetGroupLag.Queue> left = broker.lag(group, null).orElse(List.of()).stream()
                .filter(queue -> queue.state() == GetGroupLag.State.LEFT && queue.unconsumed() > 0);
        return LeftTopic.of(left, GetGroupLag.Queue::topic, GetGroupLag.Queue::unconsumed).stream()
                .map(topic -> Finding.ofGroup(
                                Check.LEFT_TOPIC, group, broker + ": " + topic.problem(), topic.remedy(group))
                        .inTopic(topic.topic()))
                .toList();
    }

    static Finding reported(BrokerClient broker, String group, GroupFinding finding) {
        String text = finding.problem();
        String remedy = finding.remedy();
        if (remedy != null) {
            return Finding.ofGroup(Check.NO_PROGRESS, group, broker + ": " + text, remedy);
        }
        return KnownRemarks.isAboutQueue(text)
                ? Finding.ofGroup(
                        Check.STUCK_QUEUE,
                        group,
                        broker + ": " + text,
                        "check the consumer that owns the queue; see 'pharos group describe " + group + "'")
                : Finding.ofGroup(Check.MIXED_SUBSCRIPTIONS, group, text, SAME_SUBSCRIPTION);
    }

    /** Apache RocketMQ keeps only the latest subscription of a group, so each member is queried. */
    private static List<Finding> compareSubscriptions(BrokerClient broker, String group, Set<String> clientIds) {
        Partial<Map<String, Set<String>>> members = broker.client()
                .gather(
                        clientIds,
                        id -> broker
                                .read(
                                        new GetConsumerRunningInfo(group, id, false),
                                        GetConsumerRunningInfo::decodeSubscriptions)
                                .stream()
                                .filter(subscription -> !subscription.topic().startsWith(Names.RETRY))
                                .map(GroupChecks::text)
                                .collect(Collectors.toCollection(TreeSet::new)));
        Set<Set<String>> distinct = new LinkedHashSet<>(members.value().values());
        if (distinct.size() > 1) {
            return List.of(Finding.ofGroup(
                    Check.MIXED_SUBSCRIPTIONS, group, "members subscribe differently: " + distinct, SAME_SUBSCRIPTION));
        }
        return members.failures().stream()
                .map(failure -> Finding.ofGroup(
                        Check.NOT_CHECKED,
                        group,
                        "client " + failure.target() + " did not report its subscriptions",
                        "check that the consumer is responsive"))
                .toList();
    }

    private static String text(Subscription subscription) {
        return subscription.topic() + " "
                + (subscription.tags().isEmpty() ? subscription.expression() : String.join("||", subscription.tags()));
    }
}
