package io.pharos.controller;

import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.KnowsGroup;
import io.pharos.server.peer.Peers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The names of the groups that have had a master. They are kept outside the controller's directory, because an operator
 * empties that one when a majority of the controllers is lost. Thread-safe.
 */
final class KnownBrokerGroups implements GroupHistory {
    private static final Logger LOG = LoggerFactory.getLogger(KnownBrokerGroups.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Running replicas of an earlier group get this long to report to a new leader. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private final GenerationalFile file;
    private final ControllerState state;
    private final Supplier<Voters> voters;
    private final Peers peers;
    private volatile Set<String> stored;

    /** The groups that the controller's state had when the file was last written. */
    private Set<String> current = Set.of();

    KnownBrokerGroups(Path path, ControllerState state, Supplier<Voters> voters, Peers peers) throws IOException {
        file = GenerationalFile.sealed(path, 2, FileOps.system());
        this.state = state;
        this.voters = voters;
        this.peers = peers;
        stored = file.load()
                .content()
                .map(bytes -> new String(bytes, StandardCharsets.UTF_8).lines().collect(Collectors.toUnmodifiableSet()))
                .orElse(Set.of());
    }

    /** Writes the file if groups were added or removed. Blocks. */
    synchronized void update() {
        List<BrokerGroupState> groups = List.copyOf(state.all());
        Set<String> now = groups.stream()
                .filter(group -> !group.syncStateSet().isEmpty())
                .map(BrokerGroupState::name)
                .collect(Collectors.toSet());
        Set<String> next = new TreeSet<>(stored);
        next.removeIf(name -> current.contains(name) && state.find(name) == null);
        next.addAll(now);
        try {
            if (!next.equals(stored)) {
                file.write(String.join("\n", next).getBytes(StandardCharsets.UTF_8));
                stored = next;
            }
            // A group without a sync state set, such as that of a standby region, can be removed too.
            current = groups.stream().map(BrokerGroupState::name).collect(Collectors.toSet());
        } catch (IOException failure) {
            LOG.debug("known groups not written", failure);
        }
    }

    /** Empties the controller's state, whose groups stay known. */
    synchronized void clearState() {
        update();
        state.clear();
        current = Set.of();
    }

    Reply respond(KnowsGroup request) {
        update();
        return Reply.ok(ExtFields.of(KnowsGroup.KNOWN, Boolean.toString(stored.contains(request.brokerName()))));
    }

    @Override
    public CompletableFuture<Boolean> existed(String group) {
        CompletableFuture<Boolean> known = new CompletableFuture<Boolean>()
                .completeOnTimeout(
                        false, voters.get().addresses().size() > 1 ? GRACE.toMillis() : 0, TimeUnit.MILLISECONDS);
        for (String address : voters.get().addresses().values()) {
            known = known.thenCombine(
                    peers.call(address, new KnowsGroup(group), TIMEOUT)
                            .handle((response, failure) -> response != null
                                    && Boolean.parseBoolean(response.ext().get(KnowsGroup.KNOWN))),
                    Boolean::logicalOr);
        }
        // This controller may not reach its own advertised address.
        return known.thenApply(elsewhere -> elsewhere || stored.contains(group));
    }
}
