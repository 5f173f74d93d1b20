package io.pharos.admin.internal.catchup;

import io.pharos.admin.internal.access.BrokerUsers;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.group.GroupsOnBroker;
import io.pharos.admin.internal.quota.QuotaAdmin;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.topic.TopicExtension;
import io.pharos.admin.internal.topic.TopicRecords;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.protocol.route.TopicConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes the {@link Edits} on the target, in an order in which no client finds a topic before its user, group and quota. Every step can be repeated. */
final class MetadataCopy {
    /** A broker rewrites its whole table for each request. */
    private static final int BATCH = 500;

    private final BrokerClient target;
    private final Edits edits;
    private final List<Outcome> failures = new ArrayList<>();
    private final List<String> differingUsers = new ArrayList<>();
    private final List<String> replacedUsers = new ArrayList<>();
    private final Map<BrokerClient, Map<String, UserDetails>> exports = new HashMap<>();

    MetadataCopy(BrokerClient target, Edits edits) {

        this.edits = edits;
        this.target = target;
        edits.differingUsers.forEach(user -> differingUsers.add(user.name()));
    }

    /** The topics, groups and quotas that the target has rejected. */
    List<Outcome> failures() {
        return failures;
    }

    /** Before any step has run, this is the preview. */
    Copied result(List<String> changes) {
        return new Copied(
                accepted(edits.newTopics.keySet()),
                accepted(Edits.created(edits.groups)),
                edits.differingTopics,
                accepted(Edits.created(edits.quotas)),
                Stream.concat(Edits.created(edits.users).stream(), replacedUsers.stream())
                        .sorted()
                        .toList(),
                differingUsers(),
                edits.withoutRetention,
                changes);
    }

    private List<String> accepted(Collection<String> names) {
        Set<String> rejected = failures.stream().map(Outcome::target).collect(Collectors.toSet());
        return names.stream().filter(name -> !rejected.contains(name)).toList();
    }

    List<String> differingUsers() {
        return List.copyOf(differingUsers);
    }

    /** Throws on a failure, because clients that the target does not know must not be routed to it. */
    void copyUsers() {
        BrokerUsers users = BrokerUsers.of(target);
        // A broker refuses to lose its last super user.
        edits.users.stream()
                .filter(user -> !user.isSurplus())
                .sorted(Comparator.comparing(user ->
                        !(user.wanted().user().isSuper() && user.wanted().user().isEnabled())))
                .forEach(user -> users.overwrite(exported(user)));
        edits.users.stream().filter(Difference::isSurplus).forEach(user -> users.delete(user.name()));
        differingUsers.clear();
        Stream.concat(edits.differingUsers.stream(), edits.uncomparedUsers.stream())
                .forEach(user -> {
                    BrokerUsers.Added result = users.add(new AddUser(exported(user), true));
                    if (result != BrokerUsers.Added.UNCHANGED) {
                        (result == BrokerUsers.Added.CREATED ? replacedUsers : differingUsers).add(user.name());
                    }
                });
    }

    private UserDetails exported(Difference<UserDetails> user) {
        return Optional.ofNullable(exports.computeIfAbsent(
                                user.source(),
                                source -> BrokerUsers.of(source).export().stream()
                                        .collect(Collectors.toMap(UserDetails::name, details -> details)))
                        .get(user.name()))
                .orElseThrow(() ->
                        AdminException.rejected(user.subject() + " was deleted meanwhile; run the command again"));
    }

    /**
     * Copies all but the users.
     *
     * @param others the broker groups whose consumers, read bans and request modes count
     * @param isReturning whether the target's old messages were there before a group that has no offset in them
     */
    void copyTables(List<BrokerClient> others, boolean isReturning) {
        // Groups go first: a consumer that finds a topic on the target would create its group with default settings.
        Map<String, GroupConfig> groups = new TreeMap<>();
        edits.groups.forEach(group -> groups.put(group.name(), group.wanted()));
        createAll(groups, target::putGroups, target::putGroup);

        // Topics stay closed to clients until the groups have offsets in them.
        Map<String, TopicConfig> topics = new TreeMap<>(edits.newTopics);
        Map<String, TopicConfig> closed = new TreeMap<>(topics);
        closed.replaceAll((name, topic) -> topic.withPermission(TopicExtension.CLOSED));
        topics.keySet().retainAll(new HashSet<>(createAll(closed, target::putTopics, target::putTopic)));
        topics.keySet().stream()
                .filter(topic -> ResourceNames.isUserTopic(topic, target.ref()))
                .forEach(topic -> TopicRecords.copy(others, target, topic));
        Set<GroupTopic> subscriptions = others.stream()
                .flatMap(other ->
                        GroupsOnBroker.read(other, group -> !ResourceNames.isSystemGroup(group))
                                .subscriptions()
                                .stream())
                .filter(subscription -> !isReturning || topics.containsKey(subscription.topic()))
                .collect(Collectors.toSet());
        TopicExtension.prepare(
                target,
                target.topics(),
                others.stream().map(BrokerClient::groupTable).toList(),
                subscriptions);
        TopicExtension.addModes(target, TopicExtension.requestModes(others));
        // The topics exist by now: the default quota could forbid them, and a setting could change their type.
        copyQuotas();
        if (!edits.settings.isEmpty()) {
            target.updateConfig(edits.settings);
        }
        createAll(topics, target::putTopics, target::putTopic);
    }

    private void copyQuotas() {
        if (!edits.quotas.isEmpty() && QuotaAdmin.read(target).isEmpty()) {
            edits.quotas.forEach(
                    quota -> failures.add(QuotaAdmin.unsupported(target).on(quota.name())));
            return;
        }
        edits.quotas.forEach(quota -> target.call(new SetQuota(quota.wanted())));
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
