package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.cluster.AccessSettings;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.ConfigAdmin;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.order.KeyMoves;
import io.pharos.admin.internal.order.OrderedTopics;
import io.pharos.admin.internal.rpc.Examples;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.route.TopicConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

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
        DrainRoutes routes = DrainRoutes.read(broker, topics.keySet());
        if (routes.writable().value().isEmpty()) {
            routes.writable().requireComplete();
        }
        List<String> problems = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        orphans(broker.ref(), topics, routes).ifPresent(problems::add);
        routes.writable().failures().forEach(failure -> warnings.add(failure.detail()));
        KeyValues config = broker.config();
        if (isForGood) {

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
                .ifPresent((broker.runtime().isPharos() ? warnings : problems)::add);
        List<String> ordered = Stream.concat(
                        topics.values().stream().filter(TopicAdmin::isOrdered).map(TopicConfig::name),
                        (broker.runtime().isPharos() ? KeyMoves.readInOrderAt(broker) : OrderedTopics.at(broker))
                                .stream())
                .distinct()
                .toList();
        List<String> uncovered =
                ordered.isEmpty() ? ordered : new KeyMoves(broker.client()).uncovered(ordered, Set.of());
        if (!uncovered.isEmpty()) {
            warnings.add("ordered topics: " + Examples.of(uncovered, MAX_NAMED_TOPICS)
                    + ". Their keys move to other queues, so newer messages can overtake older ones; " + KeyMoves.LIMITS
                    + ". Remove " + broker + " from any ORDER_TOPIC_CONFIG entry");
        }
        List<String> deduplicated = topics.values().stream()
                .filter(topic -> Deduplication.windowOf(topic) > 0)
                .map(TopicConfig::name)
                .toList();
        if (isForGood && !deduplicated.isEmpty()) {
            warnings.add("topics with deduplication: " + Examples.of(deduplicated, MAX_NAMED_TOPICS)
                    + ". Repeats of the messages on " + broker.name()
                    + " are dropped only while it runs, so stop it after their windows");
        }
        return new DrainPlan(broker.name(), problems, warnings);
    }

    /** Describes the writable user topics that no other broker accepts. */
    static Optional<String> orphans(BrokerRef broker, Map<String, TopicConfig> topics, DrainRoutes routes) {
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
