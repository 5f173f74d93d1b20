package io.pharos.app.apply;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.order.KeyMoves;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.admin.internal.storage.HoldChanges;
import io.pharos.admin.internal.storage.LifetimeLevel;
import io.pharos.admin.internal.storage.RetentionPreview;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicExtension;
import io.pharos.broker.state.topic.TopicAttributes;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.access.UserRequest;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.internal.message.TopicType;
import io.pharos.protocol.internal.quota.DeleteQuota;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.protocol.internal.storage.ReserveTime;
import io.pharos.protocol.route.TopicConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares a file with a cluster. It changes nothing, and throws for every fault that it can foresee. */
final class Planner {
    private final AdminClient client;
    private final List<DeclarableState> brokers;
    private final List<Change> changes = new ArrayList<>();

    /** By broker, the groups as they will be. */
    private final Map<String, List<GroupConfig>> plannedGroups = new HashMap<>();

    Planner(AdminClient client, List<DeclarableState> brokers) {
        this.client = client;
        this.brokers = brokers;
    }

    /** In an order in which clients never find a topic before its group, user and quota. */
    List<Change> plan(ClusterFile file, UserPlanner users) {
        if (file.groups() != null) {
            planGroups(file.groups());
        }
        if (file.users() != null) {
            changes.addAll(users.plan(brokers, file.users().values()));
        }
        if (file.quotas() != null) {
            file.quotas().values().forEach(limits -> brokers.forEach(broker -> planQuota(broker, limits)));
        }
        if (file.topics() != null) {
            file.topics().forEach((name, topic) -> select(topic).forEach(broker -> planTopic(broker, name, topic)));
        }
        return List.copyOf(changes);
    }

    /**
     * The deletions of what the file's sections do not list.
     *
     * @param caller the user that runs the command
     * @param unfinished the topics or groups that an interrupted deletion may have left only in the routes
     */
    List<Change> deletions(ClusterFile file, @Nullable String caller, Function<CatalogKind, List<String>> unfinished) {
        String cluster = brokers.get(0).broker().ref().cluster();
        List<Change> deletions = new ArrayList<>();
        unlisted(file.topics(), brokers, DeclarableState::topics, unfinished.apply(CatalogKind.TOPIC))
                .forEach(topic -> deletions.add(deletion(
                        new FileItem(CatalogKind.TOPIC, topic),
                        "all",
                        "with its messages",
                        () -> require(new TopicAdmin(client).delete(cluster, topic)))));
        unlisted(file.groups(), brokers, DeclarableState::groups, unfinished.apply(CatalogKind.GROUP))
                // Lanes go before their base groups.
                .sorted(Comparator.comparing(group -> !isLane(group)))
                .forEach(group -> deletions.add(deletion(
                        new FileItem(CatalogKind.GROUP, group),
                        "all",
                        "with its offsets and dead letters",
                        () -> require(new GroupAdmin(client).delete(cluster, group)))));
        for (DeclarableState broker : brokers) {
            unlisted(file.quotas(), List.of(broker), DeclarableState::quotasOrNone, List.of())
                    .forEach(subject -> deletions.add(deletion(
                            FileItem.of(subject),
                            broker.name(),
                            "",
                            () -> broker.broker().call(new DeleteQuota(subject, Set.of())))));
            unlisted(file.users(), List.of(broker), DeclarableState::users, List.of())
                    .filter(user -> !user.equals(caller))
                    .forEach(user -> deletions.add(deletion(
                            new FileItem(CatalogKind.USER, user),
                            broker.name(),
                            "",
                            () -> broker.broker().call(UserRequest.of(UserRequest.Kind.DELETE, user)))));
        }
        return deletions;
    }

    private static <K extends Comparable<K>> Stream<K> unlisted(
            @Nullable Map<K, ?> section,
            List<DeclarableState> states,
            Function<DeclarableState, Map<K, ?>> table,
            List<K> unfinished) {
        return section == null
                ? Stream.empty()
                : Stream.concat(
                                states.stream().flatMap(state -> table.apply(state).keySet().stream()),
                                unfinished.stream())
                        .distinct()
                        .filter(name -> !section.containsKey(name))
                        .sorted();
    }

    private static Change deletion(FileItem subject, String broker, String detail, Runnable apply) {
        return new Change(Change.Kind.DELETE, subject, broker, detail, true, apply);
    }

    private static void require(List<Outcome> outcomes) {
        new Partial<>(
                        outcomes,
                        outcomes.stream().filter(outcome -> !outcome.ok()).toList())
                .requireComplete();
    }

    private List<DeclarableState> select(ClusterFile.Placed<?> item) {
        List<String> names = item.brokers();
        List<String> known = brokers.stream().map(DeclarableState::name).toList();
        for (String name : Stream.concat(names.stream(), item.overrides().keySet().stream())
                .toList()) {
            if (!known.contains(name)) {
                throw item.source()
                        .invalid(AdminException.notFound("broker", name, known, "see 'pharos cluster'")
                                .getMessage());
            }
        }
        return brokers.stream()
                .filter(broker -> names.isEmpty() || names.contains(broker.name()))
                .toList();
    }

    private void add(
            FileItem subject,
            String remark,
            DeclarableState broker,
            Map<String, Object> before,
            Map<String, Object> after,
            boolean destructive,
            Runnable apply) {
        String detail = Change.difference(before, after);
        if (!detail.isEmpty()) {
            changes.add(new Change(
                    before.isEmpty() ? Change.Kind.CREATE : Change.Kind.UPDATE,
                    subject,
                    broker.name(),
                    detail + remark,
                    destructive,
                    apply));
        }
    }

    private void planTopic(DeclarableState broker, String name, ClusterFile.Placed<TopicSettings> wanted) {
        if (!ResourceNames.isUserTopic(name, broker.broker().ref())) {
            throw wanted.source().invalid(name + " is a system, retry or dead-letter topic; remove it from the file");
        }
        TopicConfig existing = broker.topics().get(name);
        TopicConfig before = existing == null ? TopicAdmin.defaults(name) : existing;
        TopicSettings settings = wanted.on(broker.name());
        Map<String, String> edits = edits(before.attributes(), settings.attributes());
        // The broker's default may have given the topic its type.
        edits.remove("-" + TopicType.ATTRIBUTE);
        TopicConfig request =
                wanted.source().checked(() -> settings.applyTo(before).withAttributes(edits));
        TopicConfig after =
                request.withAttributes(wanted.source().checked(() -> attributesAfter(broker, request, before)));
        if (existing != null && TopicType.isBatched(existing) != TopicType.isBatched(after)) {
            throw wanted.source()
                    .invalid("the " + TopicType.ATTRIBUTE + " of " + name + " cannot change; create a new topic");
        }
        wanted.source().checked(() -> {
            LifetimeLevel.check(broker.broker(), existing, after);
            HoldChanges.checkGroups(broker.name(), existing, after, group -> groupAfter(broker, group));
            return after;
        });
        add(
                new FileItem(CatalogKind.TOPIC, name),
                after.writeQueues() > after.readQueues()
                        ? " (warning: with more write queues than read queues, some messages are never consumed)"
                        : "",
                broker,
                existing == null ? Map.of() : TopicSettings.describe(existing),
                TopicSettings.describe(after),
                existing != null && needsConfirmation(broker, existing, after),
                () -> putTopicInOrder(broker, request, after));
    }

    private @Nullable GroupConfig groupAfter(DeclarableState broker, String name) {
        return plannedGroups.getOrDefault(broker.name(), List.of()).stream()
                .filter(group -> group.name().equals(name))
                .reduce((before, after) -> after)
                .orElse(broker.groups().get(name));
    }

    private void putTopicInOrder(DeclarableState broker, TopicConfig request, TopicConfig after) {
        String name = request.name();
        KeyMoves moves = new KeyMoves(client);
        boolean isNew = brokers.stream().noneMatch(any -> any.topics().containsKey(name));
        moves.resizing(
                name,
                isNew
                        ? Map.of()
                        : KeyMoves.changedQueues(broker.name(), broker.topics().get(name), after),
                () -> {
                    putTopic(broker, request);
                    return name;
                });
        if (isNew) {
            moves.created(after);
        }
    }

    private void putTopic(DeclarableState broker, TopicConfig request) {
        List<BrokerClient> holders = brokers.stream()
                .filter(other -> TopicExtension.isMissing(broker.topics(), request.name())
                        && !TopicExtension.isMissing(other.topics(), request.name()))
                .map(DeclarableState::broker)
                .toList();
        TopicExtension.extend(
                holders,
                broker.broker(),
                request,
                permission -> broker.broker()
                        .call(new CreateTopic(request.withPermission(permission), ResourceNames.TEMPLATE_TOPIC, null)));
    }

    /** The broker is asked for the attributes of its features only if the built-in ones do not suffice. */
    private static Map<String, String> attributesAfter(
            DeclarableState broker, TopicConfig request, TopicConfig before) {
        try {
            return TopicAttributes.apply(request, before.attributes());
        } catch (RequestFailed notBuiltIn) {
            Map<String, String> runtimeInfo = broker.broker().runtime().stats().values();
            return TopicAttributes.apply(request, before.attributes(), TopicAttributes.listedIn(runtimeInfo));
        }
    }

    /** The attribute changes of a request. Without wanted attributes, all stay. */
    private static Map<String, String> edits(Map<String, String> before, @Nullable Map<String, String> wanted) {
        return BrokerClient.attributeEdits(before, Objects.requireNonNullElse(wanted, before));
    }

    private static boolean needsConfirmation(DeclarableState broker, TopicConfig before, TopicConfig after) {
        long hours = ReserveTime.hoursOf(after);
        return after.readQueues() < before.readQueues()
                || !HoldChanges.losses(broker.broker(), before, after).isEmpty()
                || (TopicAdmin.isOrdered(before)
                        && after.writeQueues() != before.writeQueues()
                        && !new KeyMoves(broker.broker().client()).covers(before.name()))
                || (hours != ReserveTime.hoursOf(before)
                        && RetentionPreview.of(broker.broker(), before, hours)
                                .filter(RetentionPreview::losesMessages)
                                .isPresent());
    }

    private void planGroups(Map<String, ClusterFile.Placed<GroupSettings>> wanted) {
        Map<String, GroupPlanner> planners = new LinkedHashMap<>();
        brokers.forEach(broker -> planners.put(broker.name(), new GroupPlanner(broker)));
        wanted.forEach((name, group) -> select(group)
                .forEach(broker ->
                        Objects.requireNonNull(planners.get(broker.name())).add(name, group)));
        planners.forEach(
                (broker, planner) -> plannedGroups.put(broker, planner.groups().toList()));
        List<GroupConfig> cluster =
                planners.values().stream().flatMap(GroupPlanner::groups).toList();
        List<List<Change>> plans =
                planners.values().stream().map(planner -> planner.plan(cluster)).toList();
        // The brokers take turns, so that a group differs between them only briefly.
        for (int index = 0; index < wanted.size(); index++) {
            for (List<Change> plan : plans) {
                if (index < plan.size()) {
                    changes.add(plan.get(index));
                }
            }
        }
    }

    private boolean isLane(String group) {
        return brokers.stream()
                .anyMatch(broker -> LaneSettings.of(broker.groups().get(group)) != null);
    }

    private void planQuota(DeclarableState broker, ClusterFile.Limits wanted) {
        if (broker.quotas() == null) {
            throw wanted.source()
                    .invalid(broker.name()
                            + " does not support quotas, because it runs Apache RocketMQ; remove them from the file");
        }
        Quota after = wanted.quota();
        Quota before = broker.quotasOrNone().getOrDefault(after.subject(), new Quota(after.subject(), Map.of()));
        Set<Limit> removed = before.without(after.limits().keySet()).limits().keySet();
        add(FileItem.of(after.subject()), "", broker, Exporter.limits(before), Exporter.limits(after), false, () -> {
            broker.broker().call(new SetQuota(after));
            if (!removed.isEmpty()) {
                broker.broker().call(new DeleteQuota(after.subject(), removed));
            }
        });
    }
}
