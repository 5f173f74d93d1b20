package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.cluster.AccessSettings;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.ConfigAdmin;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.rpc.Examples;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.route.TopicConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of the check before a drain.
 *
 * @param problems reasons to refuse the drain
 */
public record DrainPlan(String broker, List<String> problems, List<String> warnings) {
    private static final int MAX_NAMED_TOPICS = 100;

    /** Checks a short stop of writes, as for a restart. */
    public static DrainPlan check(BrokerClient broker) {
        return check(broker, false);
    }

    /** Also checks that the brokers which take over the topics protect them as well. */
    static DrainPlan checkForGood(BrokerClient broker) {
        return check(broker, true);
    }

    private static DrainPlan check(BrokerClient broker, boolean isForGood) {
        Map<String, TopicConfig> topics = broker.topics();
        RouteSnapshot routes = RouteSnapshot.read(broker, topics.keySet());
        if (routes.writable().value().isEmpty()) {
            routes.writable().requireComplete();
        }
        List<String> problems = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        orphans(broker.ref(), topics, routes).ifPresent(problems::add);
        routes.writable().failures().forEach(failure -> warnings.add(failure.detail()));
        KeyValues config = broker.config();
        if (isForGood) {
            warnOfKeys(broker, warnings);
            List<BrokerClient> successors = topics.keySet().stream()
                    .filter(topic -> ResourceNames.isUserTopic(topic, broker.ref()))
                    .flatMap(topic -> routes.alternatives(topic).stream())
                    .distinct()
                    .map(ref -> new BrokerClient(broker.client(), ref))
                    .toList();
            broker.client()
                    .gather(successors, BrokerClient::config)
                    .value()
                    .values()
                    .forEach(other -> new AccessSettings(other)
                            .refusal(List.of(new AccessSettings(config)), true)
                            .ifPresent(problems::add));
        }
        // They cannot be sent once writes have stopped. Each check of the drain has the warnings.
        SavedMessages.find(broker, config, new ArrayList<>())
                .forEach(saved -> problems.add(saved.subject() + " " + saved.detail()));
        ConfigAdmin.missingNameServers(broker.client(), config)
                .ifPresent((broker.runtime().supportsDrain() ? warnings : problems)::add);
        List<String> ordered = topics.values().stream()
                .filter(TopicAdmin::isOrdered)
                .map(TopicConfig::name)
                .toList();
        if (!ordered.isEmpty()) {
            warnings.add("ordered topics: " + Examples.of(ordered, MAX_NAMED_TOPICS)
                    + ". Their keys move to other queues, so newer messages can overtake older ones; pause their producers, and remove "
                    + broker + " from any ORDER_TOPIC_CONFIG entry");
        }
        return new DrainPlan(broker.name(), problems, warnings);
    }

    private static void warnOfKeys(BrokerClient broker, List<String> warnings) {
        List<String> keyed = broker.groups().values().stream()
                .filter(group ->
                        group.consumeMessageOrderly() || PopMode.of(group).maxInflight() == 1)
                .map(GroupConfig::name)
                .toList();
        if (!keyed.isEmpty()) {
            warnings.add(
                    "groups that keep an order: " + Examples.of(keyed, MAX_NAMED_TOPICS)
                            + ". A key that moves to another broker does not wait for its older messages; pause their producers");
        }
    }

    /** Describes the writable user topics that no other broker accepts. */
    static Optional<String> orphans(BrokerRef broker, Map<String, TopicConfig> topics, RouteSnapshot routes) {
        List<String> orphans = topics.values().stream()
                .filter(topic -> Permissions.canWrite(topic.permission()) && topic.writeQueues() > 0)
                .map(TopicConfig::name)
                .filter(topic -> ResourceNames.isUserTopic(topic, broker) && routes.lacksAlternative(topic))
                .toList();
        return orphans.isEmpty()
                ? Optional.empty()
                : Optional.of("no other writable broker has these topics: " + Examples.of(orphans, MAX_NAMED_TOPICS)
                        + ". Start another broker and run 'pharos broker copy-metadata " + broker + " OTHER'");
    }
}
