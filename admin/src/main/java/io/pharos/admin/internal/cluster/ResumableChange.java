package io.pharos.admin.internal.cluster;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import io.pharos.protocol.namesrv.DeleteKvConfig;
import io.pharos.protocol.namesrv.PutKvConfig;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A change that removes its own subject, such as a deletion. The name servers have a note of it from its start until it has
 * succeeded everywhere. So a repeated command can tell a subject that it has removed from one that never existed, and finish the rest.
 *
 * <p>A name server that is down or refuses the note never stops the change.
 */
public final class ResumableChange {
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
        KvAdmin store = new KvAdmin(client);
        return clusters.stream()
                .filter(cluster -> client.gather(
                                nameServers,
                                address -> store.table(address, NoteKeys.unfinished(cluster))
                                        .containsKey(key))
                        .value()
                        .containsValue(true))
                .findFirst();
    }

    public boolean isUnfinished() {
        return unfinishedIn().isPresent();
    }

    /** Makes the change between {@link #begin} and {@link #end}. */
    public List<Outcome> run(Supplier<List<Outcome>> change) {
        begin();
        return end(change.get());
    }

    /** Call it only for a subject that exists, or whose change is unfinished. */
    public void begin() {
        String now = Long.toString(client.clock().wallMillis());
        send(namespace -> new PutKvConfig(namespace, key, now));
    }

    /** Removes the note if all outcomes are successes, and returns them. */
    public List<Outcome> end(List<Outcome> outcomes) {
        if (outcomes.stream().allMatch(Outcome::ok)) {
            send(namespace -> new DeleteKvConfig(namespace, key));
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
