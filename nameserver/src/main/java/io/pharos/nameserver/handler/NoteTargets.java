package io.pharos.nameserver.handler;

import io.pharos.nameserver.internal.RosterService;
import io.pharos.nameserver.kv.KvStore;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import io.pharos.protocol.namesrv.PutKvConfig;
import io.pharos.protocol.route.Names;
import io.pharos.server.internal.OperatorCheck.Target;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Lets a user that may change a topic or group note that change for a broker group that is down. See {@link NoteKeys#changed}. */
record NoteTargets(KvStore kv, RosterService roster) {
    /** Such a user must not fill the store. */
    private static final int MAX_NOTES = 1_000;

    Target of(PutKvConfig request) {
        String topic = topicOf(request.key());
        if (topic == null
                || Names.topicProblem(topic) != null
                || !request.value().matches("[0-9]{1,15}")
                || !fits(request)) {
            return Target.EVERYTHING;
        }
        return roster.missing().stream()
                .filter(group -> NoteKeys.changed(group.name()).equals(request.namespace()))
                .map(group -> new Target(group.cluster(), null, topic))
                .findFirst()
                .orElse(Target.EVERYTHING);
    }

    private boolean fits(PutKvConfig request) {
        Map<String, String> notes = kv.namespace(request.namespace()).orElse(Map.of());
        return notes.size() < MAX_NOTES || notes.containsKey(request.key());
    }

    /** A retry topic has the rights of its group. */
    private static @Nullable String topicOf(String key) {
        String name = key.substring(key.indexOf(':') + 1);
        if (key.equals(NoteKeys.of(CatalogKind.GROUP, name))) {
            return Names.RETRY + name;
        }
        return key.equals(NoteKeys.of(CatalogKind.TOPIC, name)) ? name : null;
    }
}
