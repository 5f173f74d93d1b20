package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.access.AccessAdmin;
import io.pharos.admin.internal.access.BrokerUsers;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.group.GroupState;
import io.pharos.admin.internal.quota.QuotaAdmin;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicExtension;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.GroupTable;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.message.TopicType;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Prepares a broker to join or replace others. Topics, groups and offsets that the target already has stay as they are. */
public final class MetadataCopy {
    /** A broker rewrites its whole table for each request. */
    private static final int BATCH = 500;

    private final List<BrokerClient> sources;
    private final Predicate<String> wanted;
    private final BrokerClient target;

    /** Whether the target joins the cluster, so that its users must be those of the sources. */
    private final boolean joins;

    private final List<Outcome> failures = new ArrayList<>();

    /** The topics and groups that were created, and the topics that the target has with other settings. */
    public record Copied(
            List<String> topics,
            List<String> groups,
            List<String> differingTopics,
            List<String> quotas,
            List<String> users,
            List<String> differingUsers,
            List<String> retentionNotCopied) {}

    private MetadataCopy(List<BrokerClient> sources, BrokerClient target, Predicate<String> wanted, boolean joins) {
        this.joins = joins;
        this.sources = sources;
        this.wanted = wanted;
        this.target = target;
    }

    /** With {@code dryRun}, only reports what would be created. */
    public static Partial<Copied> copy(BrokerClient source, BrokerClient target, boolean dryRun) {
        if (source.name().equals(target.name())) {
            throw AdminException.invalid("the source and the target are the same broker");
        }
        return new MetadataCopy(List.of(source), target, topic -> true, false).run(dryRun);
    }

    /** Copies some topics, and everything else, to a group that joins the cluster. Where the sources differ, the first one counts. */
    static Partial<Copied> copy(
            List<BrokerClient> sources, BrokerClient target, Predicate<String> topics, boolean dryRun) {
        return new MetadataCopy(sources, target, topics, true).run(dryRun);
    }

    private Partial<Copied> run(boolean dryRun) {
        // Users must be in place before clients find the topics.
        Map<BrokerUsers.Added, List<String>> users = copyUsers(dryRun);
        List<String> createdUsers = users.getOrDefault(BrokerUsers.Added.CREATED, List.of());
        List<String> differingUsers = users.getOrDefault(BrokerUsers.Added.DIFFERENT, List.of());

        List<GroupTable> groupTables =
                sources.stream().map(BrokerClient::groupTable).toList();
        Map<String, GroupConfig> groups = new TreeMap<>();
        groupTables.forEach(table -> table.groups().forEach(groups::putIfAbsent));
        groups.keySet().removeIf(ResourceNames::isSystemGroup);
        groups.keySet().removeAll(target.groups().keySet());
        Map<String, TopicConfig> existing = new HashMap<>(target.topics());
        List<String> withoutRetention = new ArrayList<>();
        Map<String, TopicConfig> topics = sourceTopics(withoutRetention);
        // An interrupted copy leaves closed topics, which this run completes.
        topics.values().stream()
                .filter(topic -> topic.permission() != 0)
                .filter(topic ->
                        TopicType.satisfies(existing.getOrDefault(topic.name(), topic), topic.withPermission(0)))
                .forEach(topic -> existing.remove(topic.name()));
        List<String> differing = differing(topics, existing);
        topics.keySet().removeAll(existing.keySet());
        if (dryRun) {
            return new Partial<>(
                    new Copied(
                            List.copyOf(topics.keySet()),
                            List.copyOf(groups.keySet()),
                            differing,
                            copyQuotas(true),
                            createdUsers,
                            differingUsers,
                            withoutRetention),
                    failures);
        }
        if (!topics.isEmpty()) {
            requireEqualUsers(differingUsers);
        }
        // Groups go first: a consumer that finds a topic on the target would create its group with default settings.
        List<String> createdGroups = createAll(groups, target::putGroups, target::putGroup);
        // Topics stay closed to clients until the groups have offsets in them.
        Map<String, TopicConfig> closed = new TreeMap<>(topics);
        closed.replaceAll((name, topic) -> topic.withPermission(TopicExtension.CLOSED));
        topics.keySet().retainAll(new HashSet<>(createAll(closed, target::putTopics, target::putTopic)));
        prepareGroups(groupTables);
        // Quotas come before the topics open, but after they exist: the default quota could forbid this copy to create
        // them.
        List<String> quotas = copyQuotas(false);
        List<String> createdTopics = createAll(topics, target::putTopics, target::putTopic);
        return new Partial<>(
                new Copied(
                        createdTopics,
                        createdGroups,
                        differing,
                        quotas,
                        createdUsers,
                        differingUsers,
                        withoutRetention),
                failures);
    }

    private void prepareGroups(List<GroupTable> groupTables) {
        TopicExtension.prepare(target, target.topics(), groupTables, subscriptions());
        TopicExtension.addModes(target, TopicExtension.requestModes(sources));
    }

    private void requireEqualUsers(List<String> differing) {
        if (joins && !differing.isEmpty()) {
            throw AdminException.rejected(target.name() + " was not opened, because these users have other secrets or"
                    + " rights there than in the cluster: " + String.join(", ", differing)
                    + "; delete them there, or start its brokers with empty directories");
        }
    }

    /** The topics that the target has with other settings. */
    private static List<String> differing(Map<String, TopicConfig> topics, Map<String, TopicConfig> existing) {
        return topics.values().stream()
                .filter(topic -> !TopicType.satisfies(existing.getOrDefault(topic.name(), topic), topic))
                .map(TopicConfig::name)
                .toList();
    }

    /** Adds the names of the topics that lose their {@code reserve.time} to the list. */
    private Map<String, TopicConfig> sourceTopics(List<String> withoutRetention) {
        Map<String, TopicConfig> topics = new TreeMap<>();
        sources.forEach(source -> source.topics().forEach((name, topic) -> {
            TopicConfig known = topics.get(name);
            if ((known == null || known.permission() == TopicExtension.CLOSED)
                    && wanted.test(name)
                    // Only a broker can create the retry topic of a popped topic, which it does when it needs one.
                    && !(name.startsWith(Names.RETRY) && Names.topicProblem(name) != null)
                    && !ResourceNames.isSystemTopic(name, source.ref())) {
                TopicConfig copy = TopicAdmin.withoutInactiveRetention(source, topic, target);
                topics.put(name, copy);
                if (!copy.equals(topic)) {
                    withoutRetention.add(name);
                }
            }
        }));
        return topics;
    }

    private Set<GroupTopic> subscriptions() {
        return sources.stream()
                .flatMap(source ->
                        GroupState.read(source, group -> !ResourceNames.isSystemGroup(group)).subscriptions().stream())
                .collect(Collectors.toSet());
    }

    private List<String> copyQuotas(boolean dryRun) {
        Set<String> names = new LinkedHashSet<>();
        for (BrokerClient source : sources) {
            Partial<List<String>> copied = QuotaAdmin.copy(source, target, dryRun);
            failures.addAll(copied.failures());
            names.addAll(copied.value());
        }
        return List.copyOf(names);
    }

    /** Throws on a failure, because clients that the target does not know must not be routed to it. */
    private Map<BrokerUsers.Added, List<String>> copyUsers(boolean dryRun) {
        Map<String, UserDetails> byName = new LinkedHashMap<>();
        sources.forEach(
                source -> BrokerUsers.of(source).export().forEach(user -> byName.putIfAbsent(user.name(), user)));
        List<UserDetails> users = List.copyOf(byName.values());
        if (users.isEmpty() || !dryRun) {
            return AccessAdmin.addAll(BrokerUsers.of(target), users, joins);
        }
        Set<String> existing = BrokerUsers.of(target).list().stream()
                .filter(BrokerUsers::isUser)
                .map(UserDetails::name)
                .collect(Collectors.toSet());
        return Map.of(
                BrokerUsers.Added.CREATED,
                BrokerUsers.of(target).withoutOwnCredentials(users).stream()
                        .map(UserDetails::name)
                        .filter(name -> !existing.contains(name))
                        .toList());
    }

    private <T> List<String> createAll(Map<String, T> configs, Consumer<List<T>> createBatch, Consumer<T> createOne) {
        List<Map.Entry<String, T>> all = List.copyOf(configs.entrySet());
        List<String> created = new ArrayList<>();
        for (int start = 0; start < all.size(); start += BATCH) {
            List<Map.Entry<String, T>> batch = all.subList(start, Math.min(all.size(), start + BATCH));
            boolean accepted = rejection(() -> createBatch.accept(
                            batch.stream().map(Map.Entry::getValue).toList()))
                    .isEmpty();
            for (Map.Entry<String, T> entry : batch) {
                Optional<String> error =
                        accepted ? Optional.empty() : rejection(() -> createOne.accept(entry.getValue()));
                error.ifPresentOrElse(
                        cause -> failures.add(new Outcome(entry.getKey(), false, cause)),
                        () -> created.add(entry.getKey()));
            }
        }
        return created;
    }

    /** Why the target rejected a request. Throws if every other request would fail too. */
    private static Optional<String> rejection(Runnable request) {
        try {
            request.run();
            return Optional.empty();
        } catch (AdminException failure) {
            if (failure.kind() == AdminException.Kind.UNREACHABLE || failure.hasCode(ResponseCode.NO_PERMISSION)) {
                throw failure;
            }
            return Optional.of(failure.getMessage());
        }
    }
}
