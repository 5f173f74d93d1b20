package io.pharos.nameserver.peer;

import io.pharos.base.Clock;
import io.pharos.nameserver.fence.FenceStore;
import io.pharos.nameserver.roster.RosterStore;
import io.pharos.nameserver.route.Group;
import io.pharos.nameserver.route.RouteMember;
import io.pharos.nameserver.route.Routes;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.Signatures;
import io.pharos.protocol.auth.SignedRequest;
import io.pharos.protocol.extension.GetDecisions;
import io.pharos.protocol.extension.PeerNews;
import io.pharos.protocol.extension.PeerReport;
import io.pharos.protocol.extension.SeenBroker;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.roster.AbsentGroup;
import io.pharos.protocol.internal.roster.BrokerRoster;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.server.peer.BuildCheck;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Polls the configured peer name servers for their fence decisions, roster and brokers, and serves their polls. An unreachable
 * peer only delays the propagation of decisions.
 *
 * <p>Thread-safe, except for {@link #poll}, which must run on the executor.
 */
public final class PeerNameServers {
    private static final int NONCE_BYTES = 16;

    private volatile List<Peer> peers;
    private final Asker transport;
    private final @Nullable Supplier<Credential> credential;
    private final SecureRandom random = new SecureRandom();
    private final FenceStore store;
    private final Routes routes;
    private final AbsentGroupExchange absentGroups;
    private final Clock clock;
    private final Executor executor;
    private volatile RosterStore roster;

    /** Sends a request to a peer. */
    @FunctionalInterface
    public interface Asker {

        /** Completes with the response, whatever its code, or fails if there is none. Never blocks. */
        CompletableFuture<Command> ask(String address, Request request);
    }

    /**
     * Creates the peer list without polling.
     *
     * @param addresses the peers as {@code host:port}, without duplicates; may include this name server
     * @param credential signs requests and responses, and verifies the peers' responses; null disables signatures
     * @param executor a single thread that may block on disk I/O
     */
    public PeerNameServers(
            List<String> addresses,
            Asker transport,
            @Nullable Supplier<Credential> credential,
            FenceStore store,
            Routes routes,
            Clock clock,
            Executor executor) {
        this.peers = addresses.stream().map(address -> new Peer(address, store)).toList();
        this.transport = transport;
        this.credential = credential;
        this.store = store;
        this.routes = routes;
        absentGroups = new AbsentGroupExchange(routes);
        this.clock = clock;
        this.executor = executor;
        roster = RosterStore.inMemory(clock);
    }

    /** Sets the roster that the polls exchange. */
    public void share(RosterStore store) {
        roster = store;
    }

    /** Replaces the peers, and keeps what is known of those that stay. Call it on the executor. */
    public void addresses(List<String> addresses) {
        List<Peer> before = peers;
        peers = addresses.stream()
                .map(address -> before.stream()
                        .filter(peer -> peer.address().equals(address))
                        .findFirst()
                        .orElseGet(() -> new Peer(address, store)))
                .toList();
    }

    /** Polls each peer that has no pending request. Call it on the executor at startup and then periodically. */
    public void poll() {
        for (Peer peer : peers) {
            if (peer.tryStartPoll(clock.monotonicNanos())) {
                Credential signer = credential == null ? null : credential.get();
                GetDecisions poll = new GetDecisions(signer == null ? null : newNonce());
                Request query = Networks.withFields(
                        absentGroups.withQuery(poll, roster.groups()), Build.CURRENT.addTo(ExtFields.EMPTY));
                Request request = signer == null ? query : new SignedRequest(query, signer);
                CompletableFuture<Command> unused = transport
                        .ask(peer.address(), request)
                        .whenCompleteAsync(
                                (response, failure) -> {
                                    if (failure != null) {
                                        peer.absent(failure);
                                    } else if (signer != null && !isSigned(response, poll, signer)) {
                                        peer.unsigned(response);
                                    } else if (response.code() == ResponseCode.SUCCESS
                                            && !Build.isNamedIn(response.ext())) {
                                        acceptIfSupported(peer, response);
                                    } else {
                                        accept(peer, response);
                                    }
                                },
                                executor);
            }
        }
    }

    private void accept(Peer peer, Command response) {
        peer.onResponse(response, seen(), roster, absentGroups, clock.monotonicNanos());
    }

    private void acceptIfSupported(Peer peer, Command response) {
        var unused = refusalOf(peer)
                .whenCompleteAsync(
                        (refusal, failure) -> {
                            if (refusal == null) {
                                peer.absent(failure);
                            } else {
                                refusal.ifPresentOrElse(peer::tooOld, () -> accept(peer, response));
                            }
                        },
                        executor);
    }

    /** The transport has its own timeout. */
    private CompletableFuture<Optional<String>> refusalOf(Peer peer) {
        return BuildCheck.NAME_SERVER.refusalOf(
                (address, query, timeout) ->
                        transport.ask(address, credential == null ? query : new SignedRequest(query, credential.get())),
                peer.address(),
                Duration.ZERO);
    }

    /**
     * Responds to a peer's poll. A poll does not name its sender, and one without a build may be that of Pharos 1.5. Such a poll is
     * refused only if each peer that may have sent it is too old. Those peers are queried again, because one may have been upgraded.
     */
    public CompletionStage<Reply> respond(GetDecisions request, ExtFields requestFields) {
        List<Peer> known = peers;
        if (Build.isNamedIn(requestFields)
                || known.stream().anyMatch(Peer::mayRunRelease15)
                || known.stream().noneMatch(peer -> peer.state() == PeerState.TOO_OLD)) {
            return CompletableFuture.completedFuture(answer(request, requestFields));
        }
        return known.stream()
                .filter(peer -> peer.state() == PeerState.TOO_OLD)
                .map(peer -> refusalOf(peer).handle((refusal, failure) -> refusal != null && refusal.isPresent()))
                .reduce(
                        CompletableFuture.completedFuture(true),
                        (all, one) -> all.thenCombine(one, Boolean::logicalAnd))
                .thenApplyAsync(
                        areTooOld -> areTooOld
                                ? Reply.failed(ResponseCode.NO_PERMISSION, Build.refusalOf("the caller"))
                                : answer(request, requestFields),
                        executor);
    }

    private Reply answer(GetDecisions request, ExtFields requestFields) {
        byte[] body = new PeerNews(store.node(), clock.wallMillis(), store.all(), seen()).encode();
        ExtFields.Builder all = ExtFields.builder();
        Build.CURRENT.addTo(GetDecisions.Answer.to(request).toExt()).forEach(all::put);
        List<RosterEntry> groups = roster.groups();
        if (!groups.isEmpty()) {
            all.put(
                    BrokerRoster.PEER_FIELD,
                    new String(new BrokerRoster(groups, List.of()).encode(), StandardCharsets.UTF_8));
        }
        ExtFields fields = all.put(AbsentGroup.PEER_FIELD, absentGroups.respond(requestFields))
                .build();
        return Reply.ok(
                credential == null ? fields : Signatures.signed(fields, ByteBuffer.wrap(body), credential.get()), body);
    }

    /** Whether a response belongs to this request and is signed with the secret. Error responses need no signature. */
    private static boolean isSigned(Command response, GetDecisions poll, Credential signer) {
        return response.code() != ResponseCode.SUCCESS
                || (GetDecisions.Answer.decode(response.ext()).equals(GetDecisions.Answer.to(poll))
                        && Signatures.areSigned(response.ext(), response.body(), signer));
    }

    private String newNonce() {
        byte[] bytes = new byte[NONCE_BYTES];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** Reports the state of each peer. */
    public PeerReport report() {
        long now = clock.monotonicNanos();
        return new PeerReport(peers.stream().map(peer -> peer.entry(now)).toList());
    }

    /** The number of new decisions learned from peers. */
    public long learned() {
        return sum(Peer::learned);
    }

    /** The number of peer responses with a missing or invalid signature. */
    public long unsigned() {
        return sum(Peer::unsigned);
    }

    /** The number of malformed peer responses. */
    public long malformed() {
        return sum(Peer::malformed);
    }

    /** Visits the statistics of each peer except this name server itself. */
    public void forEach(Visitor visitor) {
        for (Peer peer : peers) {
            if (peer.state() == PeerState.ITSELF) {
                continue;
            }
            Divergence divergence = peer.divergence();
            visitor.visit(
                    peer.address(),
                    peer.state() == PeerState.ANSWERING,
                    Duration.ofMillis(peer.aheadMillis()),
                    divergence.missingHere().size(),
                    divergence.missingThere().size());
        }
    }

    /** Receives the statistics of one peer. */
    @FunctionalInterface
    public interface Visitor {

        /**
         * Receives the statistics.
         *
         * @param ahead how far the peer's clock was ahead of the local one; negative if behind
         * @param missingHere the number of brokers that only the peer sees
         * @param missingThere the number of brokers that only this name server sees
         */
        void visit(String address, boolean responding, Duration ahead, int missingHere, int missingThere);
    }

    /** Returns the brokers in the routes, or null if there are too many to list. */
    private @Nullable List<SeenBroker> seen() {
        List<SeenBroker> seen = new ArrayList<>();
        for (Group group : routes.groups()) {
            for (RouteMember member : group.members()) {
                seen.add(new SeenBroker(group.cluster(), group.name(), member.id(), member.address()));
            }
        }
        if (seen.size() > PeerNews.MAX_BROKERS) {
            return null;
        }
        seen.sort(null);
        return seen;
    }

    private long sum(ToLongFunction<Peer> number) {
        return peers.stream().mapToLong(number).sum();
    }
}
