package io.pharos.nameserver.handler;

import static java.util.Objects.requireNonNullElse;

import io.pharos.nameserver.kv.KvStore;
import io.pharos.nameserver.roster.RosterService;
import io.pharos.protocol.auth.Signatures;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import io.pharos.protocol.namesrv.PutKvConfig;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.Handler;
import io.pharos.server.peer.OperatorCheck;
import io.pharos.server.peer.OperatorCheck.Target;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Lets a user that may change a topic or group note that change. See {@link NoteKeys#changed} and {@link NoteKeys#unfinished}. Thread-safe. */
final class NoteTargets {
    /** Such users must not fill the store. */
    private static final int MAX_NOTES = 2_000;

    /** The notes above this number are a reserve, so that one user cannot take all. */
    private static final int RESERVE_START = 1_000;

    private static final int RESERVE_PER_USER = 100;

    private static final Pattern KEY = Pattern.compile("(TOPIC|GROUP):([^:]+)(:[0-9a-f-]{36})?");

    private final KvStore kv;
    private final RosterService roster;

    /** The keys in the reserve since this server's start, by namespace, each with its user. */
    private final Map<String, Map<String, String>> reserves = new ConcurrentHashMap<>();

    NoteTargets(KvStore kv, RosterService roster) {
        this.kv = kv;
        this.roster = roster;
    }

    /** Puts the check before the store. A note counts only after the check has verified its user. */
    Handler<PutKvConfig> checked(OperatorCheck check, Executor admin, KvHandlers store) {
        return (request, exchange) -> {
            String user = requireNonNullElse(exchange.command().ext().get(Signatures.ACCESS_KEY), "");
            Target target = targetOf(request, user);
            Handler<PutKvConfig> put = Handler.answering((same, verified) -> {
                Map<String, String> before = notesOf(request);
                Reply reply = store.put(request, verified);
                if (before.size() < RESERVE_START) {
                    reserves.remove(request.namespace());
                } else if (target.topic() != null && !before.containsKey(request.key())) {
                    reserves.computeIfAbsent(request.namespace(), name -> new ConcurrentHashMap<>())
                            .put(request.key(), user);
                }
                return reply;
            });
            return check.before(admin, same -> target, put).handle(request, exchange);
        };
    }

    private Target targetOf(PutKvConfig request, String user) {
        String topic = topicOf(request.key());
        if (topic == null || !request.value().matches("[0-9]{1,15}") || !fits(request, user)) {
            return Target.EVERYTHING;
        }
        return roster.withoutMaster().stream()
                .filter(group -> NoteKeys.changed(group.name()).equals(request.namespace()))
                .map(group -> new Target(group.cluster(), null, topic))
                .findFirst()
                .orElseGet(() -> targetOfUnfinished(request.namespace(), request.key()));
    }

    /** What a note of an unfinished change concerns. Any other key concerns everything. */
    Target targetOfUnfinished(String namespace, String key) {
        String topic = topicOf(key);
        return NoteKeys.clusterOfUnfinished(namespace)
                .filter(cluster -> topic != null && roster.hasCluster(cluster))
                .map(cluster -> new Target(cluster, null, topic))
                .orElse(Target.EVERYTHING);
    }

    private Map<String, String> notesOf(PutKvConfig request) {
        return kv.namespace(request.namespace()).orElse(Map.of());
    }

    private boolean fits(PutKvConfig request, String user) {
        Map<String, String> notes = notesOf(request);
        int used = Collections.frequency(
                reserves.getOrDefault(request.namespace(), Map.of()).values(), user);
        return notes.containsKey(request.key()) || notes.size() < (used < RESERVE_PER_USER ? MAX_NOTES : RESERVE_START);
    }

    /** A retry topic has the rights of its group. */
    private static @Nullable String topicOf(String key) {
        Matcher parts = KEY.matcher(key);
        if (!parts.matches()) {
            return null;
        }
        String topic = (parts.group(1).equals(CatalogKind.GROUP.name()) ? Names.RETRY : "") + parts.group(2);
        return Names.topicProblem(topic) == null ? topic : null;
    }
}
