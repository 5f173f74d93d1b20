package io.pharos.admin.internal.group;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.ClusterCatalog;
import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.ResumableChange;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Sharing;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.order.SlotProblem;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.admin.internal.topic.LiteTotals;
import io.pharos.protocol.broker.ConsumerConnections;
import io.pharos.protocol.broker.DeleteGroup;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import io.pharos.protocol.internal.group.CheckGroupDeletion;
import io.pharos.protocol.internal.group.ListGroupLags;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists, describes, creates and deletes consumer groups. */
public final class GroupAdmin {
    private final AdminClient client;

    public GroupAdmin(AdminClient client) {
        this.client = client;
    }

    /**
     * A group across brokers.
     *
     * @param lag unconsumed messages; null if a broker did not respond or the group is broadcasting
     * @param findings stuck queues, duplicate client ids and mixed subscriptions, as Pharos brokers report them
     * @param ordered whether every broker that has the group gives gRPC consumers each queue in order
     * @param paused whether it is paused on any broker
     */
    public record Group(
            String name,
            boolean broadcasting,
            @Nullable Long lag,
            List<GroupMembers.Member> members,
            Map<String, String> subscriptions,
            List<QueueLag> queues,
            List<String> findings,
            List<LeftTopic> leftTopics,
            boolean ordered,
            boolean paused) {}

    /** A group's position in a queue. {@code offset} is null if it has committed none. */
    public record QueueLag(
            String topic,
            String broker,
            int queueId,
            @Nullable Long offset,
            long maxOffset,
            long lag) {}

    /** A line of the group list. {@code ageMillis} is that of the oldest unconsumed message; null if there is none, or it is unknown. */
    public record Summary(
            String name,
            int members,
            @Nullable Long lag,
            int findings,
            List<String> topics,
            boolean paused,
            @Nullable Long ageMillis) {}

    private record BrokerView(
            GroupsOnBroker state,
            BrokerLag lag,
            Map<String, OptionalLong> liteLag,
            Map<String, List<GroupFinding>> findings,
            Map<String, PopMembers> pops,
            List<SlotProblem> waits) {
        PopMembers popsOf(String group) {
            return pops.getOrDefault(group, PopMembers.NONE);
        }
    }

    /** Lists user groups; with {@code all}, also system groups. */
    public Partial<List<Summary>> list(Scope scope, boolean all) {
        return read(
                scope,
                broker -> listView(broker, group -> all || !ResourceNames.isSystemGroup(group)),
                GroupAdmin::summary);
    }

    /** The sorted names of all groups. It costs no request for each group on any broker. */
    public Partial<List<String>> names(Scope scope) {
        return Survey.of(
                        client,
                        scope,
                        broker -> broker.groupLags()
                                .map(all -> all.stream().map(ListGroupLags.Group::name))
                                .orElseGet(() -> Stream.concat(
                                        broker.groups().keySet().stream(),
                                        broker.offsets().entries().keySet().stream()
                                                .map(GroupTopic::group)))
                                .toList())
                .map(all -> all.values().stream()
                        .flatMap(List::stream)
                        .distinct()
                        .sorted()
                        .toList());
    }

    /** Lists only these groups. */
    public Partial<List<Summary>> list(Scope scope, Set<String> names) {
        return read(scope, broker -> listView(broker, names::contains), GroupAdmin::summary);
    }

    public Partial<Group> describe(Scope scope, String group) {
        ResourceNames.checkGroup(group);
        Partial<List<Group>> found = read(scope, broker -> view(broker, group::equals), (merged, views) -> merged);
        if (found.value().isEmpty()) {
            found.requireComplete();
            Survey<Map<String, GroupConfig>> tables = Survey.of(client, scope, broker -> broker.groupsFor(group));
            tables.requireComplete();
            List<String> known = tables.value().values().stream()
                    .flatMap(groups -> groups.keySet().stream())
                    .toList();
            throw AdminException.notFound("group", group, known, "see 'pharos group list'");
        }
        return found.map(groups -> groups.get(0));
    }

    /** Creates the group where it is missing. Fails on a broker that has it with another retry limit. */
    public List<Outcome> create(Scope scope, String group, @Nullable Integer maxRetries) {
        return create(scope, group, maxRetries, Map.of());
    }

    /** The same with attributes. */
    public List<Outcome> create(
            Scope scope, String group, @Nullable Integer maxRetries, Map<String, String> attributes) {
        return create(scope, group, new GroupChange(maxRetries, null, attributes));
    }

    /** The same with any settings. */
    public List<Outcome> create(Scope scope, String group, GroupChange settings) {
        ResourceNames.checkGroup(group);
        settings.check();
        Survey<Map<String, GroupConfig>> tables = Survey.of(client, scope, broker -> broker.groupsFor(group));
        tables.requireOneCluster();
        LaneAdmin.check(tables.value(), group, settings);
        return ChangeExecutor.run(ChangePlan.of(
                        ChangePlan.Kind.ADDITIVE,
                        tables,
                        (broker, groups) -> Step.of(() -> {
                                    GroupConfig existing = groups.get(group);
                                    if (existing == null) {
                                        settings.store(broker, GroupConfig.of(group));
                                        return "created";
                                    }
                                    settings.requireEqualTo(existing);
                                    if (!tables.members().withoutMaster(scope).isEmpty()) {
                                        // This changes nothing, but records the group for those that are down.
                                        settings.store(broker, existing);
                                    }
                                    return "already exists";
                                })
                                .verifiedBy(() ->
                                        settings.isStoredIn(broker.groups().get(group))))
                .sharing(settings.sharedCreation(tables.value().values().stream()
                        .flatMap(groups -> Stream.ofNullable(groups.get(group)))
                        .toList())));
    }

    /** Changes the retry limit, if one is given, and sets attributes. The other settings stay. */
    public List<Outcome> update(
            Scope scope, String group, @Nullable Integer maxRetries, Map<String, String> attributes) {
        return update(scope, group, new GroupChange(maxRetries, null, attributes));
    }

    /** The same with any settings. */
    public List<Outcome> update(Scope scope, String group, GroupChange requested) {
        ResourceNames.checkGroup(group);
        requested.check();
        Survey<Map<String, GroupConfig>> tables = Survey.of(client, scope, broker -> broker.groupsFor(group));
        tables.requireOneCluster();
        GroupChange change = LaneAdmin.withInherited(tables.value(), group, requested);
        LaneAdmin.check(tables.value(), group, change);

        boolean isComplete = ClusterCatalog.obstaclesIn(tables).isEmpty();
        if (isComplete && tables.value().values().stream().noneMatch(groups -> groups.containsKey(group))) {
            throw AdminException.rejected("group " + group + " does not exist; run 'pharos group create'");
        }
        if (isComplete) {
            change.requireRemovable(tables.value().values().stream()
                    .flatMap(groups -> Stream.ofNullable(groups.get(group)))
                    .toList());
        }
        return ChangeExecutor.run(ChangePlan.of(
                        ChangePlan.Kind.ADDITIVE,
                        tables,
                        (broker, groups) -> Step.of(() -> {
                                    // Consumers create their group only on the brokers that they use.
                                    change.store(broker, groups.getOrDefault(group, GroupConfig.of(group)));
                                    return "updated";
                                })
                                .verifiedBy(
                                        () -> change.isStoredIn(broker.groups().get(group))))
                .sharing(change.shared().about(group)));
    }

    /** Deletes an offline group with its offsets, its retry topic and its dead letters. */
    public List<Outcome> delete(@Nullable String cluster, String group) {
        return delete(cluster, group, ResumableChange.PLAIN_DELETION, outcomes -> outcomes);
    }

    /** The same with a last step, which gets the outcomes so far. A repeated deletion runs it too. */
    public List<Outcome> delete(@Nullable String cluster, String group, UnaryOperator<List<Outcome>> cleanup) {
        return delete(cluster, group, client.clock().wallMillis(), cleanup);
    }

    private List<Outcome> delete(
            @Nullable String cluster, String group, long mark, UnaryOperator<List<Outcome>> cleanup) {
        ResourceNames.checkGroup(group);
        if (ResourceNames.isSystemGroup(group)) {
            throw AdminException.rejected("a system group cannot be deleted");
        }
        Scope scope = new Scope(cluster, List.of());
        requireOffline(scope, group);
        Survey<Map<String, TopicConfig>> tables = Survey.of(client, scope, BrokerClient::topics);

        tables.requireOneCluster();

        Request check = tables.members().withoutMaster(scope).isEmpty()
                ? new CheckGroupDeletion(group)
                : Networks.withField(new CheckGroupDeletion(group), CheckGroupDeletion.PARTIAL_FIELD, "true");
        tables.value().keySet().forEach(broker -> broker.call(check, ResponseCode.REQUEST_CODE_NOT_SUPPORTED));
        return deletionOf(tables, group).run(mark, () -> cleanup.apply(delete(tables, group)));
    }

    private static ResumableChange deletionOf(Survey<?> brokers, String group) {
        return ResumableChange.of(brokers, NoteKeys.of(CatalogKind.GROUP, group));
    }

    /** As {@link #describe}, but empty if an unfinished deletion has left the group on no broker. */
    public Partial<Optional<Group>> describeForDeletion(Scope scope, String group) {
        ResourceNames.checkGroup(group);
        Partial<List<Group>> found = read(scope, broker -> view(broker, group::equals), (merged, views) -> merged);
        return !found.value().isEmpty()
                        || deletionOf(Survey.of(client, scope, BrokerClient::ref), group)
                                .isUnfinished()
                ? found.map(groups -> groups.stream().findFirst())
                : describe(scope, group).map(Optional::of);
    }

    private static List<Outcome> delete(Survey<Map<String, TopicConfig>> tables, String group) {
        List<String> ownTopics = List.of(Names.RETRY + group, Names.DEAD_LETTERS + group);
        return ChangeExecutor.run(ChangePlan.of(
                        ChangePlan.Kind.DESTRUCTIVE,
                        tables,
                        (broker, topics) -> Step.of(() -> {
                                    LaneAdmin.deleteIfInFamily(broker, group);
                                    ownTopics.stream()
                                            .filter(topics::containsKey)
                                            .forEach(topic -> broker.call(new DeleteTopicInBroker(topic)));
                                    broker.call(new DeleteGroup(group, true));
                                    return "deleted";
                                })
                                .verifiedGone(() -> !broker.groups().containsKey(group)))
                .thenDeleteRoutes(ownTopics, "retry and dead-letter routes deleted")
                .sharing(Sharing.of(CatalogKind.GROUP).about(group)));
    }

    private void requireOffline(Scope scope, String group) {
        Survey<Optional<String>> pops = Survey.of(client, scope, broker -> StoppingConsumers.await(broker, group));
        pops.value().values().stream().flatMap(Optional::stream).findFirst().ifPresent(reason -> {
            throw AdminException.rejected("group " + group + " " + reason);
        });
        Partial<Optional<Group>> described = describeForDeletion(scope, group);
        // The executor decides on the groups that are down.
        described
                .ignoring(pops.members().withoutMaster(scope).stream()
                        .map(RosterEntry::name)
                        .toList())
                .requireComplete();
        if (described.value().filter(found -> !found.members().isEmpty()).isPresent()) {
            throw AdminException.rejected("group " + group + " has online members; stop them first");
        }
    }

    private <T> Partial<List<T>> read(
            Scope scope,
            Function<BrokerClient, BrokerView> query,
            BiFunction<Group, Collection<BrokerView>, T> result) {
        Survey<BrokerView> views = Survey.of(client, scope, query);
        boolean isComplete = views.ignoringNameServers().failures().isEmpty();
        return views.map(all -> all.values().stream()
                .flatMap(view -> view.state().groups().stream())
                .distinct()
                .sorted()
                .map(group -> merge(group, all, isComplete))
                .map(group -> result.apply(group, all.values()))
                .toList());
    }

    private BrokerView listView(BrokerClient broker, Predicate<String> selected) {
        return broker.groupLags()
                .map(all -> all.stream()
                        .filter(group -> selected.test(group.name()))
                        .toList())
                .map(listed -> view(
                        broker,
                        GroupsOnBroker.of(broker, listed),
                        BrokerLag.ofTopics(broker, listed),
                        listed.stream()
                                .filter(ListGroupLags.Group::hasFindings)
                                .map(ListGroupLags.Group::name)
                                .collect(Collectors.toSet())::contains))
                .orElseGet(() -> view(broker, selected));
    }

    private BrokerView view(BrokerClient broker, Predicate<String> selected) {
        GroupsOnBroker state = GroupsOnBroker.read(broker, selected);
        return view(broker, state, BrokerLag.read(broker, state), group -> true);
    }

    private BrokerView view(
            BrokerClient broker, GroupsOnBroker state, BrokerLag lag, Predicate<String> mayHaveFindings) {
        PopMembers pops = PopMembers.read(broker);
        Set<String> popping = Set.copyOf(pops.activeGroups());
        List<String> running = state.groups().stream()
                .filter(group -> state.online().containsKey(group) || popping.contains(group))
                .toList();
        Map<String, List<GroupFinding>> findings = client.map(
                running.stream().filter(mayHaveFindings).toList(),
                group -> GroupFinding.read(broker, group, state.online().get(group)));
        Map<String, OptionalLong> liteLag = liteLag(broker, state);
        return new BrokerView(
                state,
                lag,
                liteLag,
                findings,
                pops.byGroup(),
                running.isEmpty() && liteLag.isEmpty() ? List.of() : SlotProblem.waitsAt(broker));
    }

    /** A lite group has no offsets in queues. The broker counts its lag by the parent topic that it is bound to, so the lag is unknown to a user without Get on that. */
    private static Map<String, OptionalLong> liteLag(BrokerClient broker, GroupsOnBroker state) {
        Map<String, OptionalLong> lag = new HashMap<>();
        for (String parent : Set.copyOf(state.liteParents().values())) {
            try {
                LiteTotals.read(broker, parent)
                        .ifPresent(totals ->
                                totals.groups().forEach(group -> lag.put(group.group(), OptionalLong.of(group.lag()))));
            } catch (AdminException refused) {
                if (!refused.isMissingRight()) {
                    throw refused;
                }
                state.liteParents().entrySet().stream()
                        .filter(bound -> bound.getValue().equals(parent))
                        .forEach(bound -> lag.put(bound.getKey(), OptionalLong.empty()));
            }
        }
        return lag;
    }

    private static Group merge(String group, Map<BrokerClient, BrokerView> views, boolean complete) {
        GroupMembers members = new GroupMembers(
                group,
                views.values().stream()
                        .anyMatch(view -> view.state().liteParents().containsKey(group)));
        List<QueueLag> queues = new ArrayList<>();
        List<String> findings = new ArrayList<>();
        views.forEach((broker, view) -> {
            queues.addAll(view.lag().owed().getOrDefault(group, List.of()));
            ConsumerConnections online = view.state().online().get(group);
            members.add(online, view.popsOf(group));
            view.waits().stream()
                    .filter(wait -> wait.subject().equals(group))
                    .forEach(wait -> findings.add("the group " + wait.problem() + "; " + wait.remedy()));
            view.findings()
                    .getOrDefault(group, List.of())
                    .forEach(finding -> findings.add(broker.name() + ": " + finding.text()));
        });
        views.values().stream()
                .flatMap(view -> view.popsOf(group).unordered().stream())
                .map(read -> read.problem() + "; " + read.remedy())
                .distinct()
                .forEach(findings::add);
        queues.sort(Comparator.comparing(QueueLag::topic));
        boolean broadcasting =
                views.values().stream().anyMatch(view -> view.state().isBroadcasting(group));
        List<OptionalLong> lite = views.values().stream()
                .flatMap(view -> Stream.ofNullable(view.liteLag().get(group)))
                .toList();
        long sum = queues.stream().mapToLong(QueueLag::lag).sum()
                + lite.stream().flatMapToLong(OptionalLong::stream).sum();
        Long lag = complete && !broadcasting && !lite.contains(OptionalLong.empty()) ? sum : null;
        List<LeftTopic> left = LeftTopic.of(
                views.values().stream().flatMap(view -> view.lag().left().getOrDefault(group, List.of()).stream()),
                QueueLag::topic,
                QueueLag::lag);
        left.stream()
                .filter(topic -> topic.unconsumed() > 0)
                .forEach(topic -> findings.add(topic.problem() + "; " + topic.remedy(group)));
        boolean ordered = views.values().stream()
                .map(BrokerView::state)
                .filter(state -> state.groups().contains(group))
                .allMatch(state -> state.ordered().contains(group));
        return new Group(
                group,
                broadcasting,
                lag,
                members.members(),
                members.subscriptions(),
                broadcasting ? List.of() : queues,
                findings,
                left,
                ordered,
                isPaused(group, views, findings));
    }

    /** Adds a finding if some brokers still deliver. */
    private static boolean isPaused(String group, Map<BrokerClient, BrokerView> views, List<String> findings) {
        List<String> delivering = views.entrySet().stream()
                .filter(view -> view.getValue().state().groups().contains(group)
                        && !view.getValue().state().paused().contains(group))
                .map(view -> view.getKey().name())
                .toList();
        boolean isPaused =
                views.values().stream().anyMatch(view -> view.state().paused().contains(group));
        if (isPaused && !delivering.isEmpty()) {
            findings.add("the group is not paused on " + String.join(", ", delivering) + "; pause it again, or "
                    + GroupPauses.remedy(group));
        }
        return isPaused;
    }

    private static Summary summary(Group group, Collection<BrokerView> views) {
        List<String> topics = Stream.concat(
                        group.queues().stream().map(QueueLag::topic), group.subscriptions().keySet().stream())
                .filter(topic -> !topic.startsWith(Names.RETRY))
                .distinct()
                .toList();
        return new Summary(
                group.name(),
                group.members().size(),
                group.lag(),
                group.findings().size(),
                topics,
                group.paused(),
                group.broadcasting()
                        ? null
                        : views.stream()
                                .flatMap(view ->
                                        Stream.ofNullable(view.lag().ageMillis().get(group.name())))
                                .max(Comparator.naturalOrder())
                                .orElse(null));
    }
}
