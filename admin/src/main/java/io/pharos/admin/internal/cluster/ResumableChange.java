package io.pharos.admin.internal.cluster;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import io.pharos.protocol.namesrv.DeleteKvConfig;
import io.pharos.protocol.namesrv.PutKvConfig;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A change that removes its own subject, such as a deletion. The name servers have a note of it from its start until it has
 * succeeded everywhere. So a repeated command can tell a subject that it has removed from one that never existed, and finish the rest.
 *
 * <p>A name server that is down or refuses the note never stops the change.
 */
public final class ResumableChange {
    /** The mark of a deletion that has no further step, such as the removal of rights. */
    public static final long PLAIN_DELETION = 0;

    private final AdminClient client;
    private final Collection<String> nameServers;
    private final List<String> clusters;
    private final String key;

    private ResumableChange(AdminClient client, Collection<String> nameServers, List<String> clusters, String key) {
        this.client = client;
        this.nameServers = nameServers;
        this.clusters = clusters;
        this.key = key;
    }

    /** A change of the brokers in a survey. {@code key} comes from {@link NoteKeys}. */
    public static ResumableChange of(Survey<?> brokers, String key) {
        return new ResumableChange(
                brokers.members().client(),
                brokers.members().views().keySet(),
                brokers.value().keySet().stream()
                        .map(broker -> broker.ref().cluster())
                        .distinct()
                        .toList(),
                key);
    }

    /** A change of the name servers' own state. {@code reachable} are those that have just responded. */
    public static ResumableChange ofNameServers(AdminClient client, Collection<String> reachable, String... subject) {
        return new ResumableChange(client, reachable, List.of(""), NoteKeys.hashOf(List.of(subject)));
    }

    /** The cluster in which an earlier command has begun this change, and not finished it. */
    public Optional<String> unfinishedIn() {
        return clusters.stream()
                .filter(cluster -> valuesIn(cluster).findAny().isPresent())
                .findFirst();
    }

    /** The names of one kind whose {@link #PLAIN_DELETION} is unfinished in the clusters of a survey. */
    public static List<String> unfinishedDeletions(Survey<?> brokers, CatalogKind kind) {
        String prefix = NoteKeys.of(kind, "");
        ResumableChange any = of(brokers, prefix);
        return any.clusters.stream()
                .flatMap(any::tablesOf)
                .flatMap(table -> table.entrySet().stream())
                .filter(note ->
                        note.getKey().startsWith(prefix) && note.getValue().equals(Long.toString(PLAIN_DELETION)))
                .map(note -> note.getKey().substring(prefix.length()))
                // The key of a part of a subject has a suffix.
                .filter(name -> !name.contains(":"))
                .distinct()
                .toList();
    }

    private Stream<String> valuesIn(String cluster) {
        return tablesOf(cluster).flatMap(table -> Stream.ofNullable(table.get(key)));
    }

    private Stream<Map<String, String>> tablesOf(String cluster) {
        KvAdmin store = new KvAdmin(client);
        return client
                .gather(nameServers, address -> store.table(address, NoteKeys.unfinished(cluster)))
                .value()
                .values()
                .stream();
    }

    /** The mark with which an earlier command has begun this change; empty unless that is unfinished. */
    public Optional<Long> unfinishedMark() {
        return clusters.stream()
                .flatMap(this::valuesIn)
                .flatMap(value -> NoteKeys.millisOf(value).stream().boxed())
                .findFirst();
    }

    public boolean isUnfinished() {
        return unfinishedIn().isPresent();
    }

    /** Notes the change, makes it, and calls {@link #end}. Call it only for a subject that exists, or whose change is unfinished. */
    public List<Outcome> run(Supplier<List<Outcome>> change) {
        return run(client.clock().wallMillis(), change);
    }

    /** The same with a mark of up to 15 digits, by which a repeat recognizes its subject. */
    public List<Outcome> run(long mark, Supplier<List<Outcome>> change) {
        begin(mark);
        return end(change.get());
    }

    /** Notes a change whose caller calls {@link #end} itself. */
    void begin(long mark) {
        send(namespace -> new PutKvConfig(namespace, key, Long.toString(mark)));
    }

    /** Removes the note. */
    public void end() {
        send(namespace -> new DeleteKvConfig(namespace, key));
    }

    /** Removes the note if all outcomes are successes, and returns them. */
    public List<Outcome> end(List<Outcome> outcomes) {
        if (outcomes.stream().allMatch(Outcome::ok)) {
            end();
        }
        return outcomes;
    }

    private void send(Function<String, Request> request) {
        for (String cluster : clusters) {
            var unused = client.gather(
                    nameServers, address -> client.call(address, request.apply(NoteKeys.unfinished(cluster))));
        }
    }
}
