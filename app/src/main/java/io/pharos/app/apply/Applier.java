package io.pharos.app.apply;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.ClusterCatalog;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Sharing;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicExtension;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gives the changes of a file to the executor, one at a time. The command reports the members that are down once, at its end. */
record Applier(Survey<DeclarableState> cluster, ClusterFile file, ClusterCatalog catalog) {
    Applier(Survey<DeclarableState> cluster, ClusterFile file) {
        this(cluster, file, ClusterCatalog.of(cluster));
    }

    /** Throws if a member is down, and a change would hide messages. */
    void check(List<Change> changes) {
        if (changes.stream().anyMatch(change -> change.destructive() && change.action() == Change.Kind.UPDATE)) {
            ChangeExecutor.check(ChangePlan.Kind.DESTRUCTIVE, cluster);
        }
    }

    void apply(Change change) {
        CatalogKind type = change.target().type();
        if (change.action() == Change.Kind.DELETE && (type == CatalogKind.TOPIC || type == CatalogKind.GROUP)) {
            // It has a plan of its own, for all broker groups.
            change.apply().run();
            return;
        }
        boolean creates = change.action() == Change.Kind.CREATE;
        ChangePlan plan = ChangePlan.of(
                type == CatalogKind.USER && !creates ? ChangePlan.Kind.REVOKING : ChangePlan.Kind.ADDITIVE,
                only(Set.of(change.broker())),
                (broker, state) -> Step.of(() -> {
                            change.apply().run();
                            return change.line();
                        })
                        .requiringProtectionOf(
                                type == CatalogKind.TOPIC && !TopicExtension.isServing(broker, state.topics())
                                        ? serving()
                                        : List.of()));
        Sharing sharing = sharingOf(change.target(), creates);
        boolean isWithheld = !creates && type != CatalogKind.QUOTA;
        ChangeExecutor.require(
                plan.sharing(
                        sharing != null && isWithheld
                                ? sharing.about(change.target().name())
                                : sharing),
                catalog);
    }

    /** Null for a topic or group for which the file names brokers. */
    private @Nullable Sharing sharingOf(FileItem subject, boolean creates) {
        String name = subject.name();
        Collection<DeclarableState> states = cluster.value().values();
        return switch (subject.type()) {
            case USER ->
                Sharing.of(CatalogKind.USER)
                        .in(
                                states.stream().noneMatch(state -> state.users().containsKey(name))
                                        ? ChangeTag.Mode.CREATE
                                        : ChangeTag.Mode.UPDATE);
            case QUOTA -> Sharing.of(CatalogKind.QUOTA);
            case GROUP ->
                isPlaced(file.groups(), name)
                        ? null
                        : Sharing.of(CatalogKind.GROUP)
                                .in(
                                        states.stream()
                                                        .noneMatch(state ->
                                                                state.groups().containsKey(name))
                                                ? ChangeTag.Mode.CREATE
                                                : ChangeTag.Mode.ENSURE);
            default ->
                isPlaced(file.topics(), name) || needsOperator(name)
                        ? null
                        : creates
                                ? Sharing.ofNewTopic(
                                        name,
                                        states.stream()
                                                .collect(Collectors.toMap(
                                                        DeclarableState::broker, DeclarableState::topics)),
                                        serving()::contains)
                                : Sharing.of(CatalogKind.TOPIC);
        };
    }

    /** The keys of an ordered topic move for one broker at a time, so no group may lose queues early, or get them when it returns. */
    private boolean needsOperator(String topic) {
        TopicSettings wanted =
                requireNonNull(requireNonNull(file.topics()).get(topic)).settings();
        return cluster.value().values().stream()
                .flatMap(state -> Stream.ofNullable(state.topics().get(topic)))
                .filter(before -> {
                    int added = wanted.applyTo(before).writeQueues() - before.writeQueues();
                    return added < 0 || (added > 0 && !cluster.failures().isEmpty());
                })
                .anyMatch(new TopicAdmin(cluster.members().client())::keepsOrder);
    }

    private static <T> boolean isPlaced(@Nullable Map<String, ClusterFile.Placed<T>> section, String name) {
        ClusterFile.Placed<T> item = section == null ? null : section.get(name);
        return item == null || !item.brokers().isEmpty() || !item.overrides().isEmpty();
    }

    /** The members that are down, and that will not get all changes by themselves. */
    List<String> missing() {
        List<String> absent = catalog.absent();
        return cluster
                .members()
                .failuresOfChange(new Scope(
                        cluster.value().keySet().iterator().next().ref().cluster(), List.of()))
                .stream()
                .filter(down -> !absent.contains(down.target()))
                .map(Outcome::detail)
                .toList();
    }

    /** Reads each changed broker once, and checks that it has what was created, and that the name servers list its changed topics. */
    void verify(List<Change> changes) {
        List<Outcome> uninformed = catalog.awaitAgreement(List.of());
        if (!uninformed.isEmpty()
                && changes.stream().anyMatch(change -> change.target().type() == CatalogKind.USER)) {
            throw AdminException.rejected(uninformed.get(0).detail());
        }
        Map<String, List<Change>> byBroker = changes.stream()
                .filter(change -> change.action() != Change.Kind.DELETE)
                .collect(Collectors.groupingBy(Change::broker));
        ChangeExecutor.require(ChangePlan.of(ChangePlan.Kind.ADDITIVE, only(byBroker.keySet()), (broker, before) -> {
            Set<FileItem> changed = byBroker.getOrDefault(broker.name(), List.of()).stream()
                    .map(Change::target)
                    .collect(Collectors.toSet());
            return Step.of(() -> "the file, on " + broker)
                    .verifiedBy(() -> DeclarableState.of(broker).subjects().containsAll(changed))
                    .routing(() -> broker.topics().values().stream()
                            .filter(topic -> changed.contains(new FileItem(CatalogKind.TOPIC, topic.name())))
                            .toList());
        }));
    }

    private List<BrokerClient> serving() {
        return cluster.value().values().stream()
                .filter(state -> TopicExtension.isServing(state.broker(), state.topics()))
                .map(DeclarableState::broker)
                .toList();
    }

    private Survey<DeclarableState> only(Set<String> names) {
        Map<BrokerClient, DeclarableState> selected = new LinkedHashMap<>(cluster.value());
        selected.keySet().removeIf(broker -> !names.contains(broker.name()));
        return new Survey<>(cluster.members(), cluster.scope(), selected, List.of());
    }
}
