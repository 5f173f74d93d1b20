package io.pharos.admin.internal.topic;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.ClusterCatalog;
import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.ResumableChange;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Sharing;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.admin.internal.order.KeyMoves;
import io.pharos.admin.internal.order.OrderedTopics;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.admin.internal.storage.HoldChanges;
import io.pharos.admin.internal.storage.LifetimeLevel;
import io.pharos.admin.internal.storage.RetentionPreview;
import io.pharos.admin.internal.storage.StorageAdmin;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.QueryTopicConsumeByWho;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import io.pharos.protocol.internal.lifetime.TopicHold;
import io.pharos.protocol.internal.message.TopicType;
import io.pharos.protocol.internal.storage.ReserveTime;
import io.pharos.protocol.internal.storage.StorageStatus;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.TopicConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates, lists, describes, updates and deletes topics. */
public final class TopicAdmin {
    private static final int DEFAULT_QUEUES = 8;

    private final AdminClient client;
    private final boolean waitsForKeys;

    public TopicAdmin(AdminClient client) {
        this(client, true);
    }

    /** See {@link KeyMoves#KeyMoves(AdminClient, boolean)}. */
    public TopicAdmin(AdminClient client, boolean waitsForKeys) {
        this.waitsForKeys = waitsForKeys;
        this.client = client;
    }

    /** A topic with its queues summed over all brokers. */
    public record Summary(
            String name, int readQueues, int writeQueues, List<String> permissions, List<String> brokers) {}

    /** A topic on one broker. {@code queues} is indexed by queue id. */
    public record Placement(
            String broker,
            int readQueues,
            int writeQueues,
            String permission,
            boolean ordered,
            Map<String, String> attributes,
            List<QueueRange> queues,
            List<String> groups) {
        public long messages() {
            return queues.stream().mapToLong(queue -> queue.countFrom(0)).sum();
        }
    }

    /** Lists user topics; with {@code all}, also system, retry and dead-letter topics. */
    public Partial<List<Summary>> list(Scope scope, boolean all) {
        return Survey.of(client, scope, BrokerClient::topics).map(tables -> {
            Map<String, Map<String, TopicConfig>> byTopic = new TreeMap<>();
            tables.forEach((broker, topics) -> topics.forEach((name, topic) -> {
                if (all || ResourceNames.isUserTopic(name, broker.ref())) {
                    byTopic.computeIfAbsent(name, absent -> new TreeMap<>()).put(broker.name(), topic);
                }
            }));
            return byTopic.entrySet().stream()
                    .map(entry -> summary(entry.getKey(), entry.getValue()))
                    .toList();
        });
    }

    /** The brokers of a scope that have a topic. Throws unless they allow a destructive change, and are of one cluster. */
    public Survey<TopicConfig> requireOnAllBrokers(Scope scope, String topic) {
        Survey<TopicConfig> found = locate(scope, topic).ignoringNameServers();
        ChangeExecutor.check(ChangePlan.Kind.DESTRUCTIVE, found);
        found.requireOneCluster();
        return found;
    }

    /** Throws, suggesting the nearest name, if no broker has the topic. */
    public void requireExists(String topic) {
        locate(Scope.ALL, topic);
    }

    /** The brokers that have a topic. Throws if there is none. */
    public Survey<TopicConfig> locate(Scope scope, String topic) {
        ResourceNames.checkTopic(topic);
        return Survey.locate(client, scope, "topic", topic, broker -> broker.topicsFor(topic));
    }

    /** As {@link #locate} for reading messages, which needs no right to list topics. The settings may be incomplete. */
    public Partial<Map<BrokerClient, TopicConfig>> locateReadable(String topic) {
        ResourceNames.checkTopic(topic);
        return Survey.locate(
                        client,
                        Scope.ALL,
                        "topic",
                        topic,
                        broker -> new TopicRoutes(client).readableTopics(broker, topic))
                .partial();
    }

    public Partial<List<Placement>> describe(Scope scope, String topic) {
        Survey<TopicConfig> found = locate(scope, topic);
        return client.gather(
                        found.value().keySet(),
                        broker -> placement(broker, requireNonNull(found.value().get(broker))))
                .plus(found.failures())
                .map(all -> List.copyOf(all.values()));
    }

    /** Creates the topic where it is missing, with the settings that it has elsewhere. Fails on a broker that has it with other settings. */
    public List<Outcome> create(Scope scope, String topic, TopicChange settings) {
        ResourceNames.checkTopic(topic);
        TopicConfig fresh = settings.applyTo(defaults(topic));
        Survey<Map<String, TopicConfig>> tables = Survey.of(client, scope, broker -> broker.topicsFor(topic));
        tables.requireOneCluster();
        tables.value().forEach((broker, topics) -> checkLifetime(broker, topics.get(topic), fresh));
        Map<BrokerClient, TopicConfig> elsewhere = holders(tables, topic);
        KeyMoves moves = new KeyMoves(client, waitsForKeys);
        Set<String> joining = tables.value().keySet().stream()
                .filter(broker -> !elsewhere.isEmpty() && !elsewhere.containsKey(broker))
                .map(BrokerClient::name)
                .collect(Collectors.toSet());
        List<Outcome> outcomes = moves.extending(topic, joining, () -> create(tables, fresh, settings, elsewhere));
        if (elsewhere.isEmpty()
                && (tables.failures().isEmpty() || outcomes.stream().allMatch(Outcome::ok))) {
            moves.created(fresh);
        }
        return outcomes;
    }

    private static void checkLifetime(BrokerClient broker, @Nullable TopicConfig before, TopicConfig after) {
        LifetimeLevel.check(broker, before, after);
        HoldChanges.checkGroups(
                broker.name(), before, after, name -> broker.groupsFor(name).get(name));
    }

    private static List<Outcome> create(
            Survey<Map<String, TopicConfig>> tables,
            TopicConfig fresh,
            TopicChange settings,
            Map<BrokerClient, TopicConfig> elsewhere) {
        String topic = fresh.name();
        Scope scope = tables.scope();
        List<BrokerClient> serving = Stream.concat(
                        elsewhere.keySet().stream(),
                        tables.value().entrySet().stream()
                                .filter(table -> TopicExtension.isServing(table.getKey(), table.getValue()))
                                .map(Map.Entry::getKey))
                .distinct()
                .toList();
        // A broker may serve topics that this user does not see.
        List<BrokerClient> protecting = serving.isEmpty()
                ? tables.value().keySet().stream()
                        .filter(BrokerClient::hidesGroups)
                        .toList()
                : serving;
        return ChangeExecutor.run(ChangePlan.of(ChangePlan.Kind.ADDITIVE, tables, (broker, topics) -> {
                    List<BrokerClient> earlier = TopicExtension.isServing(broker, topics) ? List.of() : serving;
                    return verified(broker, topic, settings, () -> {
                                TopicExtension.addConfiguredGroups(earlier, broker);
                                String done = createOn(broker, topics, fresh, settings, elsewhere);
                                if (elsewhere.containsKey(broker)
                                        && !tables.members()
                                                .withoutMaster(scope)
                                                .isEmpty()) {
                                    // This changes nothing, but records the topic for the groups that are down.
                                    broker.putTopic(requireNonNull(elsewhere.get(broker)));
                                }
                                return done;
                            })
                            .requiringProtectionOf(TopicExtension.isServing(broker, topics) ? List.of() : protecting);
                })
                .sharing(
                        scope.brokers().isEmpty()
                                ? Sharing.ofNewTopic(topic, tables.value(), serving::contains)
                                : exclusion(tables, elsewhere.keySet())));
    }

    /** Records the groups that the operator has left out, so that {@code broker add} does not extend the topic to them. */
    private static Sharing exclusion(Survey<?> chosen, Set<BrokerClient> holders) {
        return new Sharing(
                Set.of(CatalogKind.TOPIC),
                ChangeTag.Mode.EXCLUDE,
                List.of(),
                Stream.concat(chosen.value().keySet().stream(), holders.stream())
                        .map(BrokerClient::name)
                        .collect(Collectors.toSet()),
                null);
    }

    /** Apache RocketMQ 4.9 keeps no attributes, so only queues and the permission are read back. */
    private static Step verified(BrokerClient broker, String topic, TopicChange change, Supplier<String> action) {
        List<TopicConfig> stored = new ArrayList<>();
        return Step.of(action)
                .verifiedBy(
                        () -> stored.addAll(Stream.ofNullable(broker.topics().get(topic))
                                .filter(change::hasQueuesAndPermissionOf)
                                .toList()))
                .routing(() -> stored);
    }

    private static String createOn(
            BrokerClient broker,
            Map<String, TopicConfig> topics,
            TopicConfig fresh,
            TopicChange settings,
            Map<BrokerClient, TopicConfig> elsewhere) {
        String topic = fresh.name();
        TopicConfig existing = topics.get(topic);
        if (existing == null || (TopicExtension.isMissing(topics, topic) && !elsewhere.isEmpty())) {
            TopicConfig wanted = elsewhere.isEmpty() ? fresh : settings.applyTo(inherited(elsewhere, broker));
            TopicExtension.extend(
                    elsewhere.keySet(),
                    broker,
                    wanted,
                    permission -> broker.putTopic(wanted.withPermission(permission)));
            return "created with " + text(wanted) + retentionText(broker, wanted, settings);
        }
        TopicConfig changed = settings.applyTo(existing);
        if (TopicType.isBatched(existing) != TopicType.isBatched(changed)) {
            throw AdminException.nameInUse(
                    "already exists as " + (TopicType.isBatched(existing) ? "a batch" : "an ordinary")
                            + " topic, and the type cannot change; choose another name");
        }
        if (!TopicType.satisfies(existing, changed)) {
            throw AdminException.nameInUse("already exists with " + text(existing) + "; use 'pharos topic update'");
        }
        return "already exists with " + text(existing);
    }

    /** The broker groups of the selected ones' clusters on which a topic is open. */
    private static Map<BrokerClient, TopicConfig> holders(Survey<Map<String, TopicConfig>> selected, String topic) {
        Set<String> clusters = selected.value().keySet().stream()
                .map(broker -> broker.ref().cluster())
                .collect(Collectors.toSet());
        Map<BrokerClient, Map<String, TopicConfig>> tables =
                selected.scope().brokers().isEmpty()
                        ? selected.value()
                        : Survey.of(selected.members(), Scope.ALL, broker -> broker.topics(Set.of(topic)))
                                .value();
        Map<BrokerClient, TopicConfig> holders = new LinkedHashMap<>();
        tables.forEach((broker, topics) -> {
            if (clusters.contains(broker.ref().cluster()) && !TopicExtension.isMissing(topics, topic)) {
                holders.put(broker, requireNonNull(topics.get(topic)));
            }
        });
        return holders;
    }

    private static TopicConfig inherited(Map<BrokerClient, TopicConfig> holders, BrokerClient target) {
        Map.Entry<BrokerClient, TopicConfig> first =
                holders.entrySet().iterator().next();
        return withoutInactiveRetention(first.getKey(), first.getValue(), target);
    }

    /** Removes a {@code reserve.time} that expires nothing on the source, and would on the target. */
    public static TopicConfig withoutInactiveRetention(BrokerClient source, TopicConfig topic, BrokerClient target) {
        if (ReserveTime.hoursOf(topic) == ReserveTime.DEFAULT) {
            return topic;
        }
        long targetHours = StorageAdmin.read(target, null, 0)
                .map(StorageStatus::retentionHours)
                .orElse(0L);
        Map<String, String> attributes = new TreeMap<>(topic.attributes());
        if (StorageAdmin.wouldShortenRetention(source, topic, targetHours)) {
            attributes.remove(ReserveTime.ATTRIBUTE);
        }
        return topic.withAttributes(attributes);
    }

    /** Whether a topic is marked as one whose producers choose queues by key, or by the name of a lite topic. */
    public static boolean isOrdered(TopicConfig topic) {
        return OrderedTopics.isDeclared(topic);
    }

    /** Whether a change moves the keys of an ordered topic to other queues without keeping their order. */
    public boolean movesKeys(Scope scope, String topic, TopicChange change) {
        return locate(scope, topic).value().values().stream()
                        .anyMatch(current ->
                                isOrdered(current) && change.applyTo(current).writeQueues() != current.writeQueues())
                && !new KeyMoves(client).covers(topic);
    }

    /** The settings of a new topic. */
    public static TopicConfig defaults(String topic) {
        return new TopicConfig(
                topic,
                DEFAULT_QUEUES,
                DEFAULT_QUEUES,
                Permission.READ | Permission.WRITE,
                0,
                false,
                "SINGLE_TAG",
                Map.of());
    }

    /** Whether a change would hide queues, and their messages, from consumers. */
    public boolean removesReadQueues(Scope scope, String topic, TopicChange change) {
        return removesReadQueues(locate(scope, topic), change);
    }

    private static boolean removesReadQueues(Survey<TopicConfig> found, TopicChange change) {
        return found.value().values().stream()
                .anyMatch(current -> change.applyTo(current).readQueues() < current.readQueues());
    }

    /** The previews of those brokers on which a change of the retention would lose messages. */
    public List<RetentionPreview> retentionLosses(Scope scope, String topic, TopicChange change) {
        if (!change.attributes().containsKey(ReserveTime.ATTRIBUTE)) {
            return List.of();
        }
        Survey<TopicConfig> found = locate(scope, topic);
        // A broker that responds only to the update would lose messages without a preview.
        ChangeExecutor.check(
                ChangePlan.Kind.DESTRUCTIVE,
                new Survey<>(found.members(), found.scope(), found.value(), ClusterCatalog.obstaclesIn(found)));
        found.requireOneCluster();
        return Stream.concat(
                        found.value().entrySet().stream()
                                .flatMap(on -> preview(on.getKey(), on.getValue(), change).stream()),
                        found.failures().stream().map(absent -> RetentionPreview.ofAbsent(absent.target())))
                .filter(RetentionPreview::losesMessages)
                .toList();
    }

    /** What a change would cost the groups for which the topic keeps unread messages, a sentence each. */
    public List<String> holdLosses(Scope scope, String topic, TopicChange change) {
        if (Stream.of(TopicHold.GROUPS_ATTRIBUTE, TopicHold.MAX_AGE_ATTRIBUTE)
                .noneMatch(change.attributes()::containsKey)) {
            return List.of();
        }
        return locate(scope, topic).value().entrySet().stream()
                .flatMap(on -> HoldChanges.losses(on.getKey(), on.getValue(), change.applyTo(on.getValue())).stream())
                .toList();
    }

    private static Optional<RetentionPreview> preview(BrokerClient broker, TopicConfig current, TopicChange change) {
        String hours = change.attributes().getOrDefault(ReserveTime.ATTRIBUTE, "");
        // The broker rejects an invalid value.
        return ReserveTime.parse(hours).isEmpty()
                ? Optional.empty()
                : RetentionPreview.of(broker, current, ReserveTime.parse(hours).getAsLong());
    }

    /** A broker activates only a value that changes. Removing a short one first loses nothing, because the broker's then applies. */
    private static void clearInheritedRetention(BrokerClient broker, TopicConfig current, TopicConfig changed) {
        long hours = ReserveTime.hoursOf(changed);
        if (hours != ReserveTime.DEFAULT
                && hours == ReserveTime.hoursOf(current)
                && StorageAdmin.read(broker, current.name(), 1).stream()
                        .flatMap(status -> status.topics().stream())
                        .anyMatch(topic -> topic.inherited() && hours < topic.retentionHours())) {
            broker.putTopic(current.withAttributes(Map.of(ReserveTime.ATTRIBUTE, "-1")));
        }
    }

    private static String retentionText(BrokerClient broker, TopicConfig topic, TopicChange change) {
        if (!change.attributes().containsKey(ReserveTime.ATTRIBUTE)) {
            return "";
        }
        if (!broker.runtime().isPharos()) {
            return "; Apache RocketMQ applies reserve.time only to its own tiered store";
        }
        long hours = ReserveTime.hoursOf(topic);
        return hours == ReserveTime.DEFAULT ? ", the broker's retention" : ", retention " + ReserveTime.format(hours);
    }

    /** Changes the topic where it exists, and creates it nowhere. */
    public List<Outcome> update(Scope scope, String topic, TopicChange change) {
        return update(scope, locate(scope, topic), topic, change);
    }

    /** As {@link #update}, after the operator was asked. A broker group that has returned since may have more read queues. */
    public List<Outcome> updateAsConfirmed(Scope scope, String topic, TopicChange change) {
        Survey<TopicConfig> found = locate(scope, topic);
        if (!change.confirmed().contains(ChangeTag.READ_QUEUES) && removesReadQueues(found, change)) {
            throw AdminException.rejected("nothing was changed, because a broker group has more read queues of topic "
                    + topic + " than a moment ago; repeat the change to see what it would hide");
        }
        return update(scope, found, topic, change);
    }

    private List<Outcome> update(Scope scope, Survey<TopicConfig> found, String topic, TopicChange change) {
        found.requireOneCluster();
        found.value().forEach((broker, current) -> checkLifetime(broker, current, change.applyTo(current)));
        Map<String, Integer> queues = new TreeMap<>();
        found.value()
                .forEach((broker, current) ->
                        queues.putAll(KeyMoves.changedQueues(broker.name(), current, change.applyTo(current))));
        boolean needsOperator = !queues.isEmpty()
                && !found.members().withoutMaster(scope).isEmpty()
                && keepsOrder(found.value().values().iterator().next());
        Sharing shared = needsOperator
                ? null
                : Sharing.of(CatalogKind.TOPIC).about(topic).setting(change.fields());
        return new KeyMoves(client, waitsForKeys).resizing(topic, queues, () -> update(found, topic, change, shared));
    }

    /** Whether only a command may change a topic's queues. A broker group that catches up by itself moves no keys in order. */
    public boolean keepsOrder(TopicConfig topic) {
        return isOrdered(topic) || new KeyMoves(client).covers(topic.name());
    }

    private static List<Outcome> update(
            Survey<TopicConfig> found, String topic, TopicChange change, @Nullable Sharing shared) {
        return ChangeExecutor.run(ChangePlan.of(
                        ChangePlan.Kind.ADDITIVE,
                        found,
                        (broker, current) -> verified(broker, topic, change, () -> {
                            TopicConfig changed = change.applyTo(current);
                            if (change.attributes().containsKey(ReserveTime.ATTRIBUTE)) {
                                clearInheritedRetention(broker, current, changed);
                            }
                            broker.putTopic(changed.withAttributes(change.editsOf(current)));
                            return "updated to " + text(changed) + retentionText(broker, changed, change);
                        }))
                .sharing(shared));
    }

    /** The brokers that have a topic. If an unfinished deletion has left it on none, all brokers of that cluster. */
    public Survey<?> locateForDeletion(@Nullable String cluster, String topic) {
        ResourceNames.checkTopic(topic);
        Function<BrokerClient, Map<String, TopicConfig>> query = broker -> broker.topicsFor(topic);
        Survey<Map<String, TopicConfig>> tables = Survey.of(client, new Scope(cluster, List.of()), query);
        Optional<String> owner = tables.value().values().stream().anyMatch(topics -> topics.containsKey(topic))
                ? Optional.empty()
                : deletionOf(tables, topic).unfinishedIn();
        return owner.isPresent()
                ? Survey.of(tables.members(), new Scope(owner.get(), List.of()), query)
                : Survey.locate(tables, "topic", topic);
    }

    private static ResumableChange deletionOf(Survey<?> brokers, String topic) {
        return ResumableChange.of(brokers, NoteKeys.of(CatalogKind.TOPIC, topic));
    }

    /** Deletes a topic from all brokers of its cluster, and then its route. */
    public List<Outcome> delete(@Nullable String cluster, String topic) {
        return delete(cluster, topic, ResumableChange.PLAIN_DELETION, (owner, outcomes) -> outcomes);
    }

    /** The same with a last step, which gets the topic's cluster and the outcomes so far. A repeated deletion runs it too. */
    public List<Outcome> delete(
            @Nullable String cluster, String topic, BiFunction<String, List<Outcome>, List<Outcome>> cleanup) {
        return delete(cluster, topic, client.clock().wallMillis(), cleanup);
    }

    private List<Outcome> delete(
            @Nullable String cluster,
            String topic,
            long mark,
            BiFunction<String, List<Outcome>, List<Outcome>> cleanup) {
        Survey<?> found = locateForDeletion(cluster, topic);
        found.requireOneCluster();
        String owner = found.value().keySet().iterator().next().ref().cluster();
        return deletionOf(found, topic).run(mark, () -> cleanup.apply(owner, delete(found, topic)));
    }

    private static List<Outcome> delete(Survey<?> found, String topic) {
        return ChangeExecutor.run(ChangePlan.of(
                        ChangePlan.Kind.DESTRUCTIVE,
                        found,
                        (broker, current) -> Step.of(() -> {
                                    if (ResourceNames.isSystemTopic(topic, broker.ref())) {
                                        throw AdminException.rejected("a system topic cannot be deleted");
                                    }
                                    broker.call(new DeleteTopicInBroker(topic));
                                    return "deleted";
                                })
                                .verifiedGone(() -> !broker.topics().containsKey(topic)))
                .thenDeleteRoutes(List.of(topic), "route deleted")
                .sharing(Sharing.of(CatalogKind.TOPIC).about(topic)));
    }

    private static Placement placement(BrokerClient broker, TopicConfig topic) {
        List<String> groups =
                broker
                        .read(new QueryTopicConsumeByWho(topic.name()), QueryTopicConsumeByWho.Answer::decode)
                        .groups()
                        .stream()
                        .filter(group -> !ResourceNames.isSystemGroup(group))
                        .toList();
        return new Placement(
                broker.name(),
                topic.readQueues(),
                topic.writeQueues(),
                Permissions.format(topic.permission()),
                topic.order(),
                topic.attributes(),
                broker.ranges(topic),
                groups);
    }

    private static Summary summary(String name, Map<String, TopicConfig> byBroker) {
        Collection<TopicConfig> configs = byBroker.values();
        return new Summary(
                name,
                configs.stream().mapToInt(TopicConfig::readQueues).sum(),
                configs.stream().mapToInt(TopicConfig::writeQueues).sum(),
                configs.stream()
                        .map(topic -> Permissions.format(topic.permission()))
                        .distinct()
                        .toList(),
                List.copyOf(byBroker.keySet()));
    }

    private static String text(TopicConfig topic) {
        return topic.readQueues() + " read and " + topic.writeQueues() + " write queues, permission "
                + Permissions.format(topic.permission()) + (topic.order() ? ", ordered" : "");
    }
}
