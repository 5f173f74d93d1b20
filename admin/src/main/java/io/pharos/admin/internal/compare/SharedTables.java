package io.pharos.admin.internal.compare;

import io.pharos.admin.internal.access.BrokerUsers;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.quota.QuotaAdmin;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one broker group has of the things that all groups share. Each map is sorted by name.
 *
 * @param groups without system groups
 * @param users without the accounts of files
 * @param credentials the names that are credentials of servers or operators here
 * @param quotas null if the broker does not support them
 */
public record SharedTables(
        Map<String, TopicConfig> topics,
        Map<String, GroupConfig> groups,
        Map<String, UserDetails> users,
        Set<String> credentials,
        @Nullable Map<QuotaSubject, Quota> quotas) {

    /** With the selected topics. */
    public static SharedTables read(BrokerClient broker, Predicate<String> topics) {
        List<UserDetails> accounts = BrokerUsers.of(broker).list();
        return new SharedTables(
                topicsOf(broker, topics),
                groupsOf(broker),
                byName(accounts.stream().filter(BrokerUsers::isUser), UserDetails::name),
                BrokerUsers.superCredentials(accounts),
                quotasOf(broker));
    }

    /** Selects the topics that users have created. */
    public static Predicate<String> userTopics(BrokerClient broker) {
        return topic -> ResourceNames.isUserTopic(topic, broker.ref());
    }

    public static Map<String, TopicConfig> topicsOf(BrokerClient broker, Predicate<String> selected) {
        return byName(
                broker.topics().values().stream().filter(topic -> selected.test(topic.name())), TopicConfig::name);
    }

    public static Map<String, GroupConfig> groupsOf(BrokerClient broker) {
        return byName(
                broker.groups().values().stream().filter(group -> !ResourceNames.isSystemGroup(group.name())),
                GroupConfig::name);
    }

    /** Null if the broker does not support quotas. */
    public static @Nullable Map<QuotaSubject, Quota> quotasOf(BrokerClient broker) {
        return QuotaAdmin.read(broker)
                .map(all -> byName(all.stream(), Quota::subject))
                .orElse(null);
    }

    public static <K extends Comparable<K>, T> Map<K, T> byName(Stream<T> items, Function<T, K> name) {
        return items.collect(Collectors.toMap(name, item -> item, (first, other) -> first, TreeMap::new));
    }
}
