package io.pharos.admin.internal.message;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.Repair;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.protocol.internal.group.DropDeadLetters;
import io.pharos.protocol.message.MessageRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Drops chosen dead letters, so that they are neither listed nor resent. */
public final class DeadLetterDrop implements Repair {
    private static final String JOB = "drop dead letters";

    private final AdminClient client;
    private final String group;
    private final Set<String> wanted;
    private final Survey<List<Effect>> letters;

    /** Plans to drop the pending dead letters with these unique keys or offset ids. Throws unless each names one. */
    public DeadLetterDrop(AdminClient client, String group, Collection<String> typed) {
        List<String> ids = TypedIds.split(typed);
        this.client = client;
        this.group = group;
        if (ids.isEmpty() || ids.size() > DropDeadLetters.MAX_OFFSETS) {
            throw AdminException.invalid("give from 1 to " + DropDeadLetters.MAX_OFFSETS + " message ids");
        }
        new DeadLetters(client).requireGroup(group);
        wanted = ids.stream().map(TypedIds::normalize).collect(Collectors.toSet());
        Set<String> found = ConcurrentHashMap.newKeySet();
        Survey<List<Effect>> matches = Survey.of(client, Scope.ALL, broker -> find(broker, found));
        for (String id : ids) {
            if (!found.contains(TypedIds.normalize(id))) {
                matches.requireComplete();
                throw AdminException.notFound(
                        "pending dead letter", id, List.of(), "see 'pharos dlq list " + group + "'");
            }
        }
        Map<BrokerClient, List<Effect>> holders = new LinkedHashMap<>();
        matches.value().forEach((broker, effects) -> {
            if (!effects.isEmpty()) {
                broker.callExtension(new DropDeadLetters(group, 0, List.of()), JOB);
                holders.put(broker, effects);
            }
        });
        // Every letter was found, so the other members are not needed.
        letters = new Survey<>(matches.members(), Scope.ALL, holders, List.of());
    }

    private List<Effect> find(BrokerClient broker, Set<String> found) {
        List<Effect> effects = new ArrayList<>();
        for (QueueCursor cursor : new DeadLetters(client).cursors(broker, group, false)) {
            while (cursor.hasNext()) {
                for (MessageRecord record : cursor.next()) {
                    String id = StoredMessage.idOf(record);
                    List<String> matched = TypedIds.of(record).stream()
                            .filter(wanted::contains)
                            .toList();
                    if (!matched.isEmpty()) {
                        found.addAll(matched);
                        effects.add(new Effect(
                                broker.name(),
                                record.topic(),
                                record.queueId(),
                                record.queueOffset(),
                                record.queueOffset() + 1,
                                1,
                                id));
                    }
                }
            }
        }
        return effects;
    }

    @Override
    public List<Effect> preview() {
        return letters.value().values().stream().flatMap(List::stream).toList();
    }

    @Override
    public List<Outcome> apply() {
        return ChangeExecutor.run(ChangePlan.of(
                ChangePlan.Kind.DESTRUCTIVE,
                letters,
                (broker, effects) -> Step.of(() -> {
                            // The group's dead letter topic may have been deleted and filled again.
                            if (!Set.copyOf(find(broker, new HashSet<>())).containsAll(effects)) {
                                throw AdminException.rejected(
                                        "the dead letters have changed since the preview; nothing was dropped");
                            }
                            for (int first = 0; first < effects.size(); first += DropDeadLetters.MAX_OFFSETS) {
                                effects
                                        .subList(first, Math.min(effects.size(), first + DropDeadLetters.MAX_OFFSETS))
                                        .stream()
                                        .collect(Collectors.groupingBy(
                                                Effect::queueId, Collectors.mapping(Effect::from, Collectors.toList())))
                                        .forEach((queueId, offsets) -> broker.callExtension(
                                                new DropDeadLetters(group, queueId, offsets), JOB));
                            }
                            return effects.size() + " dropped";
                        })
                        .verifiedBy(() -> Collections.disjoint(Set.copyOf(effects), find(broker, new HashSet<>())))));
    }
}
