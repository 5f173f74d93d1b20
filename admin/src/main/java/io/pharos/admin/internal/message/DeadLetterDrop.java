package io.pharos.admin.internal.message;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.Repair;
import io.pharos.admin.internal.cluster.ResumableChange;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import io.pharos.protocol.internal.group.DropDeadLetters;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Drops chosen dead letters, so that they are neither listed nor resent. */
public final class DeadLetterDrop implements Repair {
    private static final String JOB = "drop dead letters";

    private final String group;
    private final Function<LetterQueue, Stream<MessageRecord>> selection;

    /** Null for a filter, which may always be repeated. */
    private final @Nullable ResumableChange byId;

    private final Survey<List<Effect>> letters;

    /** Plans to drop the pending dead letters that a filter selects now. */
    public DeadLetterDrop(AdminClient client, String group, LetterFilter filter) {
        this.group = group;
        byId = null;
        selection = queue -> queue.pending(filter);
        new DeadLetters(client).requireGroup(group);
        new TagChoice(client, group).refuseExpression(filter);
        Survey<List<Effect>> matches = Survey.of(client, Scope.ALL, this::find);
        matches.ignoringNameServers().requireComplete();
        if (matches.value().values().stream().anyMatch(effects -> effects.size() > DropDeadLetters.MAX_PER_QUEUE)) {
            throw AdminException.rejected("at most " + DropDeadLetters.MAX_PER_QUEUE
                    + " letters of a broker can be dropped; select fewer, or run 'pharos topic purge "
                    + Names.DEAD_LETTERS + group + "' with --before");
        }
        letters = holders(matches);
    }

    /** Plans to drop the pending dead letters with these unique keys or offset ids. Throws unless each names one. */
    public DeadLetterDrop(AdminClient client, String group, Collection<String> typed) {
        List<String> ids = TypedIds.split(typed);
        this.group = group;
        if (ids.isEmpty() || ids.size() > DropDeadLetters.MAX_OFFSETS) {
            throw AdminException.invalid("give from 1 to " + DropDeadLetters.MAX_OFFSETS + " message ids");
        }
        new DeadLetters(client).requireGroup(group);
        Set<String> wanted = ids.stream().map(TypedIds::normalize).collect(Collectors.toSet());
        Set<String> found = ConcurrentHashMap.newKeySet();
        // A letter that was resent ahead of the others can be named too.
        selection = queue -> queue.from(queue.pendingFrom()).filter(letter -> {
            List<String> matched =
                    TypedIds.of(letter).stream().filter(wanted::contains).toList();
            found.addAll(matched);
            return !matched.isEmpty();
        });
        Survey<List<Effect>> matches = Survey.of(client, Scope.ALL, this::find);
        byId = ResumableChange.of(
                matches,
                NoteKeys.of(
                        CatalogKind.TOPIC,
                        Names.DEAD_LETTERS + group,
                        wanted.stream().sorted().toList()));
        Optional<String> missing = ids.stream()
                .filter(id -> !found.contains(TypedIds.normalize(id)))
                .findFirst();
        if (missing.isPresent()) {
            matches.requireComplete();
            if (!byId.isUnfinished()) {
                throw AdminException.notFound(
                        "pending dead letter", missing.get(), List.of(), "see 'pharos dlq list " + group + "'");
            }
        }
        letters = holders(matches);
    }

    private Survey<List<Effect>> holders(Survey<List<Effect>> matches) {
        Map<BrokerClient, List<Effect>> holders = new LinkedHashMap<>();
        matches.value().forEach((broker, effects) -> {
            if (!effects.isEmpty()) {
                broker.callExtension(new DropDeadLetters(group, 0, List.of()), JOB);
                holders.put(broker, effects);
            }
        });
        // Every letter was found, so the other members are not needed.
        return new Survey<>(matches.members(), Scope.ALL, holders, List.of());
    }

    private List<Effect> find(BrokerClient broker) {
        return LetterQueue.read(broker, group).stream()
                .flatMap(selection)
                .limit(DropDeadLetters.MAX_PER_QUEUE + 1L)
                .map(letter -> new Effect(
                        broker.name(),
                        letter.topic(),
                        letter.queueId(),
                        letter.queueOffset(),
                        letter.queueOffset() + 1,
                        1,
                        StoredMessage.idOf(letter)))
                .toList();
    }

    /** One effect for each queue. */
    private static Collection<Effect> summaries(List<Effect> effects) {
        Map<Integer, Effect> byQueue = new TreeMap<>();
        for (Effect letter : effects) {
            Effect before = byQueue.get(letter.queueId());
            byQueue.put(
                    letter.queueId(),
                    new Effect(
                            letter.broker(),
                            letter.topic(),
                            letter.queueId(),
                            before == null ? letter.from() : before.from(),
                            letter.to(),
                            before == null ? 1 : before.messages() + 1,
                            null));
        }
        return byQueue.values();
    }

    @Override
    public List<Effect> preview() {
        return letters.value().values().stream()
                .flatMap(effects -> (byId != null ? effects : summaries(effects)).stream())
                .toList();
    }

    @Override
    public List<Outcome> apply() {
        return byId == null ? drop() : byId.run(this::drop);
    }

    private List<Outcome> drop() {
        return ChangeExecutor.run(ChangePlan.of(
                ChangePlan.Kind.DESTRUCTIVE,
                letters,
                (broker, effects) -> Step.of(() -> {
                            // The group's dead letter topic may have been deleted and filled again.
                            if (!Set.copyOf(find(broker)).containsAll(effects)) {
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
                        .verifiedBy(() -> Collections.disjoint(Set.copyOf(effects), find(broker)))));
    }
}
