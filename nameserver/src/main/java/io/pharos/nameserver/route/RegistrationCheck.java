package io.pharos.nameserver.route;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.Registration;
import io.pharos.protocol.route.TopicConfig;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Validates a registration before any of it is applied. An error names the input and the rule. {@link Names} defines
 * valid names; the ranges of header fields are checked when the header is decoded.
 */
final class RegistrationCheck {
    private static final int MAX_QUEUES = 1 << 20;
    private static final int MAX_TEXT = 255;

    private RegistrationCheck() {}

    /**
     * Checks a registration.
     *
     * @param filterServers null if the registration has no such field
     */
    static void check(RegistrationHeader header, @Nullable List<String> filterServers) {
        BrokerIdentity identity = header.identity();
        String unfit = headerProblem(header);
        for (String filter : filterServers == null ? List.<String>of() : filterServers) {
            unfit = unfit != null ? unfit : lengthProblem("filter server", filter);
        }
        if (unfit != null) {
            throw refused(identity, unfit);
        }
    }

    /**
     * The registration without its invalid topics, so that one of them does not keep a whole broker out of the routes.
     *
     * @param changed its topics that have not been checked before
     * @param onSkipped receives the reason for each skipped topic
     */
    static Registration withoutInvalidTopics(
            Registration registration, Collection<TopicConfig> changed, Consumer<String> onSkipped) {
        Set<String> invalid = new HashSet<>();
        for (TopicConfig topic : changed) {
            String name = Names.registeredTopicProblem(topic.name());
            String problem = name != null ? name : queuesProblem(topic.name(), topic.readQueues(), topic.writeQueues());
            if (problem != null) {
                invalid.add(topic.name());
                onSkipped.accept(problem);
            }
        }
        if (invalid.isEmpty()) {
            return registration;
        }
        Map<String, TopicConfig> valid = new LinkedHashMap<>(registration.topics());
        valid.values().removeIf(topic -> invalid.contains(topic.name()));
        return new Registration(
                registration.dataVersion(), valid, registration.mappings(), registration.filterServers());
    }

    /** Applies the same rules to a topic that is registered individually. */
    static void checkTopic(String request, String topic, List<QueueData> queues) {
        String wrong = Names.registeredTopicProblem(topic);
        for (QueueData queue : queues) {
            wrong = wrong != null ? wrong : queuesProblem(topic, queue.readQueues(), queue.writeQueues());
        }
        if (wrong != null) {
            throw new RequestFailed(ResponseCode.SYSTEM_ERROR, request + " refused: " + wrong);
        }
    }

    private static @Nullable String headerProblem(RegistrationHeader header) {
        String identity = identityProblem(header.identity());
        String ha = lengthProblem("haServerAddr", header.haServerAddress());
        String zone = header.zoneName() == null ? null : lengthProblem("__ZONE_NAME", header.zoneName());
        return identity != null ? identity : ha != null ? ha : zone;
    }

    private static @Nullable String lengthProblem(String what, String text) {
        return text.length() > MAX_TEXT
                ? what + "[" + Quoted.bounded(text) + "] must have at most " + MAX_TEXT + " characters, not "
                        + text.length()
                : null;
    }

    private static @Nullable String identityProblem(BrokerIdentity identity) {
        String cluster = Names.clusterNameProblem(identity.cluster());
        String broker = Names.brokerNameProblem(identity.brokerName());
        String address = Names.addressProblem(identity.address());
        return cluster != null ? cluster : broker != null ? broker : address;
    }

    private static @Nullable String queuesProblem(String topic, int read, int write) {
        return outside(read) || outside(write)
                ? "topic[" + Quoted.bounded(topic) + "] has " + read + " read and " + write
                        + " write queues; each must be from 0 to " + MAX_QUEUES
                : null;
    }

    private static boolean outside(int queues) {
        return queues < 0 || queues > MAX_QUEUES;
    }

    private static RequestFailed refused(BrokerIdentity identity, String why) {
        return new RequestFailed(ResponseCode.SYSTEM_ERROR, "registration of " + identity.shown() + " refused: " + why);
    }
}
