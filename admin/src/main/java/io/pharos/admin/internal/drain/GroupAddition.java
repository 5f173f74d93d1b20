package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.cluster.AccessSettings;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicExtension;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The plan to give a new broker group what all other groups of its cluster have.
 *
 * @param topics those that it gets
 * @param orderedTopics those among them whose keys move to other queues
 * @param partialTopics those that only some groups have, which are taken to be placed on purpose
 */
public record GroupAddition(
        BrokerClient target,
        List<BrokerClient> sources,
        Set<String> topics,
        List<String> orderedTopics,
        List<String> partialTopics) {

    /** Changes nothing. Throws unless every member responds, because one that is down may have the only offsets of a group. */
    public static GroupAddition plan(BrokerClient target) {
        Survey<Map<String, TopicConfig>> tables =
                Survey.of(target.client(), new Scope(target.ref().cluster(), List.of()), BrokerClient::topics);
        tables.requireComplete();
        Map<String, TopicConfig> own = target.topics();
        Roster roster = tables.members();
        List<BrokerClient> others = tables.value().keySet().stream()
                .filter(broker -> !broker.name().equals(target.name()))
                .toList();
        if (others.isEmpty()) {
            throw AdminException.rejected(
                    "cluster " + target.ref().cluster() + " has no other broker group, so there is nothing to copy");
        }
        requireProtection(target, others);
        // A drained group lacks newer topics, and so does another group that waits to be added.
        List<Map<String, TopicConfig>> members = others.stream()
                .filter(broker -> roster.isMember(broker.name()) || others.size() == 1)
                .filter(broker -> hasOpenUserTopic(broker, tables.value().getOrDefault(broker, Map.of())))
                .map(broker -> tables.value().getOrDefault(broker, Map.of()))
                .toList();
        Set<String> topics = new TreeSet<>();
        Set<String> ordered = new TreeSet<>();
        Set<String> partial = new TreeSet<>();
        members.forEach(table -> table.forEach((name, topic) -> {
            boolean isMissing = TopicExtension.isMissing(own, name);
            if (members.stream().allMatch(other -> other.containsKey(name))) {
                topics.add(name);
                if (isMissing && TopicAdmin.isOrdered(topic)) {
                    ordered.add(name);
                }
            } else if (isMissing && others.stream().allMatch(broker -> ResourceNames.isUserTopic(name, broker.ref()))) {
                partial.add(name);
            }
        }));
        return new GroupAddition(target, others, topics, List.copyOf(ordered), List.copyOf(partial));
    }

    /** Security settings are in each broker's own file, so they cannot be copied. */
    private static void requireProtection(BrokerClient target, List<BrokerClient> others) {
        AccessSettings own = new AccessSettings(target.config());
        List<List<String>> laxer = others.stream()
                .map(other -> own.laxerThan(new AccessSettings(other.config())))
                .toList();
        if (laxer.stream().noneMatch(List::isEmpty)) {
            throw AdminException.rejected(
                    target.name() + " would admit callers that the other broker groups deny, because it has "
                            + String.join(", ", laxer.get(0)) + "; give it their security settings, and restart it");
        }
    }

    private static boolean hasOpenUserTopic(BrokerClient broker, Map<String, TopicConfig> topics) {
        return topics.keySet().stream()
                .anyMatch(name ->
                        ResourceNames.isUserTopic(name, broker.ref()) && !TopicExtension.isMissing(topics, name));
    }

    /** With {@code dryRun}, only reports what would be created. */
    public Partial<MetadataCopy.Copied> run(boolean dryRun) {
        return MetadataCopy.copy(sources, target, topics::contains, dryRun);
    }
}
