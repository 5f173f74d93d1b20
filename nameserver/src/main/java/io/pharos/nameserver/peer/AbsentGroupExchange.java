package io.pharos.nameserver.peer;

import io.pharos.nameserver.route.Routes;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.internal.roster.AbsentGroup;
import io.pharos.protocol.internal.roster.RosterEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lets a name server learn from its peers the topics of a member that was down before it started. Thread-safe. */
record AbsentGroupExchange(Routes routes) {
    private static final int MAX_NAMES = 20;

    /** A response that exceeds the frame limit would also withhold the fences. */
    private static final int MAX_CHARACTERS = 4 << 20;

    /** Adds the members whose topics are unknown to a poll. A random choice keeps those that no peer knows from blocking others. */
    Request withQuery(Request poll, List<RosterEntry> roster) {
        List<String> unknown = roster.stream()
                .filter(group -> group.state() == RosterEntry.State.MEMBER)
                .map(RosterEntry::name)
                .filter(name -> routes.group(name) == null && routes.absent(name) == null)
                .collect(Collectors.toCollection(ArrayList::new));
        if (unknown.isEmpty()) {
            return poll;
        }
        Collections.shuffle(unknown);
        String names = String.join("\n", unknown.subList(0, Math.min(MAX_NAMES, unknown.size())));
        return Networks.withField(poll, AbsentGroup.PEER_FIELD, names);
    }

    /** The field of the response to a poll with these fields; null for none. */
    @Nullable
    String respond(ExtFields poll) {
        return Objects.requireNonNullElse(poll.get(AbsentGroup.PEER_FIELD), "")
                .lines()
                .limit(MAX_NAMES)
                .map(routes::absent)
                .filter(Objects::nonNull)
                .map(AbsentGroup::encode)
                .filter(json -> json.length() <= MAX_CHARACTERS)
                .findFirst()
                .orElse(null);
    }

    void accept(ExtFields response) {
        String group = response.get(AbsentGroup.PEER_FIELD);
        if (group != null) {
            CompletionStage<?> unused = routes.adopt(AbsentGroup.decode(group));
        }
    }
}
