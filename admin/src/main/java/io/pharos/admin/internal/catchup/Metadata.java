package io.pharos.admin.internal.catchup;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.compare.SharedTables;
import io.pharos.admin.internal.topic.TopicExtension;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.catalog.GetCatalogStatus.Removal;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What one broker group has of the things that all groups share. Each map is by name.
 *
 * @param topics with retry and dead-letter topics, and without system topics
 * @param users without the accounts of files
 * @param credentials the names that are credentials of servers or operators here
 * @param changedSettings the keys that were changed at run time
 */
record Metadata(
        BrokerClient broker,
        KeyValues config,
        Set<String> changedSettings,
        Map<String, UserDetails> users,
        Set<String> credentials,
        Map<String, Quota> quotas,
        Map<String, GroupConfig> groups,
        Map<String, TopicConfig> topics) {

    static Metadata read(BrokerClient broker) {
        SharedTables tables = SharedTables.read(broker, topic -> isShared(topic, broker));
        return new Metadata(
                broker,
                broker.config(),
                broker.runtime().changedSettings(),
                tables.users(),
                tables.credentials(),
                SharedTables.byName(
                        Stream.ofNullable(tables.quotas()).flatMap(quotas -> quotas.values().stream()),
                        quota -> quota.subject().toString()),
                tables.groups(),
                tables.topics());
    }

    /** Only a broker can create the retry topic of a popped topic, which it does when it needs one. */
    private static boolean isShared(String topic, BrokerClient broker) {
        return !ResourceNames.isSystemTopic(topic, broker.ref())
                && !(topic.startsWith(Names.RETRY) && Names.topicProblem(topic) != null);
    }

    /** As it will be after some removals. */
    Metadata after(List<Removal> removals) {
        Map<String, GroupConfig> keptGroups = new TreeMap<>(groups);
        Map<String, TopicConfig> keptTopics = new TreeMap<>(topics);
        for (Removal removal : removals) {
            if (removal.isGroup()) {
                keptGroups.remove(removal.name());
                List.of(Names.RETRY, Names.DEAD_LETTERS).forEach(prefix -> keptTopics.remove(prefix + removal.name()));
            } else if (!removal.isPurge()) {
                keptTopics.remove(removal.name());
            }
        }
        return new Metadata(broker, config, changedSettings, users, credentials, quotas, keptGroups, keptTopics);
    }

    boolean isServing() {
        return TopicExtension.isServing(broker, topics);
    }

    @Override
    public String toString() {
        return broker.name();
    }
}
