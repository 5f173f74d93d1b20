package io.pharos.app.internal.apply;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.topic.TopicExtension;
import io.pharos.protocol.internal.roster.Subject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Gives the changes of a file to the executor, one at a time. The command reports the members that are down once, at its end. */
record Applier(Survey<BrokerState> cluster) {

    /** Throws if a member is down, and a change would hide messages. */
    void check(List<Change> changes) {
        if (changes.stream().anyMatch(change -> change.destructive() && change.action() == Change.Kind.UPDATE)) {
            ChangeExecutor.check(ChangePlan.Kind.DESTRUCTIVE, cluster);
        }
    }

    void apply(Change change) {
        Subject.Type type = change.target().type();
        if (change.action() == Change.Kind.DELETE && (type == Subject.Type.TOPIC || type == Subject.Type.GROUP)) {
            // It has a plan of its own, for all broker groups.
            change.apply().run();
            return;
        }
        boolean creates = change.action() == Change.Kind.CREATE;
        ChangePlan plan = ChangePlan.of(
                type == Subject.Type.USER && !creates ? ChangePlan.Kind.REVOKING : ChangePlan.Kind.ADDITIVE,
                only(Set.of(change.broker())),
                (broker, state) -> Step.of(() -> {
                            change.apply().run();
                            return change.line();
                        })
                        .requiringProtectionOf(
                                type == Subject.Type.TOPIC && !TopicExtension.isServing(broker, state.topics())
                                        ? serving()
                                        : List.of()));
        ChangeExecutor.require(creates ? plan : plan.changing(change.target()));
    }

    /** Reads each changed broker once, and checks that it has what was created, and that the name servers list its changed topics. */
    void verify(List<Change> changes) {
        Map<String, List<Change>> byBroker = changes.stream()
                .filter(change -> change.action() != Change.Kind.DELETE)
                .collect(Collectors.groupingBy(Change::broker));
        ChangeExecutor.require(ChangePlan.of(ChangePlan.Kind.ADDITIVE, only(byBroker.keySet()), (broker, before) -> {
            Set<Subject> changed = byBroker.getOrDefault(broker.name(), List.of()).stream()
                    .map(Change::target)
                    .collect(Collectors.toSet());
            return Step.of(() -> "the file, on " + broker)
                    .verifiedBy(() -> BrokerState.of(broker).subjects().containsAll(changed))
                    .routing(() -> broker.topics().values().stream()
                            .filter(topic -> changed.contains(Subject.Type.TOPIC.of(topic.name())))
                            .toList());
        }));
    }

    private List<BrokerClient> serving() {
        return cluster.value().values().stream()
                .filter(state -> TopicExtension.isServing(state.broker(), state.topics()))
                .map(BrokerState::broker)
                .toList();
    }

    private Survey<BrokerState> only(Set<String> names) {
        Map<BrokerClient, BrokerState> selected = new LinkedHashMap<>(cluster.value());
        selected.keySet().removeIf(broker -> !names.contains(broker.name()));
        return new Survey<>(cluster.members(), cluster.scope(), selected, List.of());
    }
}
