package io.pharos.nameserver.peer;

import io.pharos.nameserver.fence.FenceStore;
import io.pharos.nameserver.roster.RosterStore;
import io.pharos.protocol.auth.Signatures;
import io.pharos.protocol.extension.FenceDecision;
import io.pharos.protocol.extension.PeerNews;
import io.pharos.protocol.extension.PeerReport;
import io.pharos.protocol.extension.SeenBroker;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.roster.BrokerRoster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of one peer name server. A single thread changes it; any thread may read {@link #entry},
 * {@link #divergence} and the counters. Only state changes are logged.
 */
final class Peer {
    private static final Logger LOG = LoggerFactory.getLogger(Peer.class);

    /** The pause between polls of a peer that has no data to offer. Apache RocketMQ logs each such request. */
    private static final Duration BACKOFF = Duration.ofMinutes(5);

    /** The clock skew above which a warning is logged. Each name server expires fences by its own clock. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(10);

    /** The maximum number of log lines for the decisions in one response. */
    private static final int MAX_LINES = 20;

    private final String address;
    private final FenceStore store;
    private boolean pending;
    private boolean clockDiffers;
    private long backoffUntilNanos;
    private Divergence lastComparison = Divergence.NONE;
    private volatile PeerState state = PeerState.UNASKED;
    private volatile Divergence divergence = Divergence.NONE;
    private volatile @Nullable Long lastResponseNanos;
    private volatile long aheadMillis;
    private volatile boolean namesBuild;
    private final AtomicLong malformed = new AtomicLong();
    private final AtomicLong unsigned = new AtomicLong();
    private final AtomicLong learned = new AtomicLong();

    Peer(String address, FenceStore store) {
        this.address = address;
        this.store = store;
    }

    String address() {
        return address;
    }

    PeerState state() {
        return state;
    }

    Divergence divergence() {
        return divergence;
    }

    /** How far the peer's clock was ahead of the local one at its last valid response; negative if behind. */
    long aheadMillis() {
        return aheadMillis;
    }

    /** The number of responses rejected as malformed. */
    long malformed() {
        return malformed.get();
    }

    /** The number of responses rejected because of a missing or invalid signature. */
    long unsigned() {
        return unsigned.get();
    }

    /** The number of new decisions learned from this peer. */
    long learned() {
        return learned.get();
    }

    PeerReport.Entry entry(long nowNanos) {
        Long lastResponse = lastResponseNanos;
        Divergence current = divergence;
        return new PeerReport.Entry(
                address,
                state.word(),
                lastResponse == null
                        ? null
                        : (Long) Duration.ofNanos(nowNanos - lastResponse).toMillis(),
                current.missingHere(),
                current.missingThere());
    }

    /** Returns whether to poll the peer now. If so, marks a request as pending. */
    boolean tryStartPoll(long nowNanos) {
        boolean useless = state == PeerState.UNSUPPORTED || state == PeerState.ITSELF;
        if (pending || (useless && nowNanos - backoffUntilNanos < 0)) {
            return false;
        }
        pending = true;
        return true;
    }

    /** Records that the request could not be sent or got no response. */
    void absent(Throwable reason) {
        pending = false;
        setState(PeerState.ABSENT, String.valueOf(reason.getMessage()));
    }

    /** Records that the peer runs a Pharos release before 1.5. Its response is ignored. */
    void tooOld(String refusal) {
        pending = false;
        setState(PeerState.TOO_OLD, refusal);
    }

    /** Whether the peer may run Pharos 1.5, whose polls name no build. */
    boolean mayRunRelease15() {
        return switch (state) {
            case TOO_OLD, ITSELF, UNSUPPORTED -> false;
            case ANSWERING -> !namesBuild;
            default -> true;
        };
    }

    /** Records a response without the required signature. Its content is ignored. */
    void unsigned(Command response) {
        pending = false;
        unsigned.incrementAndGet();
        String accessKey = response.ext().get(Signatures.ACCESS_KEY);
        setState(
                PeerState.UNSIGNED,
                accessKey == null
                        ? "its response is not signed; set peerAccessKey there too"
                        : "its response is signed with accessKey " + accessKey
                                + ", another secret, or for another request; compare peerAccessKey and credentialsFile");
    }

    /**
     * Processes a response.
     *
     * @param here the brokers that this name server sees; null if there are too many to list
     */
    void onResponse(
            Command response,
            @Nullable List<SeenBroker> here,
            RosterStore roster,
            AbsentGroupExchange absentGroups,
            long nowNanos) {
        pending = false;
        if (response.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
            backoffUntilNanos = nowNanos + BACKOFF.toNanos();
            setState(PeerState.UNSUPPORTED, "it is not a Pharos name server; stop writes on it with mqadmin");
        } else if (response.code() != ResponseCode.SUCCESS) {
            setState(PeerState.REFUSING, "code " + response.code() + " " + response.remark());
        } else {
            accept(response, here, roster, absentGroups, nowNanos);
        }
    }

    private void accept(
            Command response,
            @Nullable List<SeenBroker> here,
            RosterStore roster,
            AbsentGroupExchange absentGroups,
            long nowNanos) {
        try {
            PeerNews peerState = PeerNews.decode(response.body());
            if (peerState.node().equals(store.node())) {
                backoffUntilNanos = nowNanos + BACKOFF.toNanos();
                setState(PeerState.ITSELF, "");
                return;
            }
            compareClocks(peerState.nowMillis() - store.nowMillis());
            List<FenceDecision> fresh = store.merge(peerState.decisions());
            learned.addAndGet(fresh.size());
            logLearned(fresh);
            String groups = response.ext().get(BrokerRoster.PEER_FIELD);
            if (groups != null) {
                roster.merge(BrokerRoster.decode(StandardCharsets.UTF_8.encode(groups))
                        .groups());
            }
            absentGroups.accept(response.ext());
            lastResponseNanos = nowNanos;
            namesBuild = Build.isNamedIn(response.ext());
            setState(PeerState.ANSWERING, "");
            compareBrokers(here, peerState.brokers());
        } catch (RequestFailed refused) {
            malformed.incrementAndGet();
            setState(PeerState.MALFORMED, refused.remark());
        } catch (IOException failure) {
            LOG.error("storing the fences of a peer failed fellow=[{}]", address, failure);
            setState(PeerState.NOT_STORED, "see the previous log line; its fences do not apply here");
        }
    }

    private void logLearned(List<FenceDecision> fresh) {
        for (FenceDecision decision : fresh.subList(0, Math.min(fresh.size(), MAX_LINES))) {
            LOG.info(
                    "fence learned fellow=[{}] what=[{}] after=[{}]",
                    address,
                    decision.key().shown(),
                    decision.shown());
        }
        if (fresh.size() > MAX_LINES) {
            LOG.info("fences learned fellow=[{}] more=[{}]", address, fresh.size() - MAX_LINES);
        }
    }

    private void compareBrokers(@Nullable List<SeenBroker> here, @Nullable List<SeenBroker> there) {
        Divergence comparison = here == null || there == null ? Divergence.NONE : Divergence.between(here, there);
        diverge(comparison.and(lastComparison));
        lastComparison = comparison;
    }

    private void diverge(Divergence now) {
        if (now.equals(divergence)) {
            return;
        }
        divergence = now;
        if (now.isEmpty()) {
            LOG.info("peer sees the same brokers fellow=[{}]", address);
        } else {
            LOG.warn(
                    "fellow sees other brokers fellow=[{}] missingHere=[{}] notHere=[{}] missingThere=[{}] notThere=[{}]",
                    address,
                    now.missingHere().size(),
                    Divergence.shown(now.missingHere()),
                    now.missingThere().size(),
                    Divergence.shown(now.missingThere()));
        }
    }

    private void compareClocks(long ahead) {
        aheadMillis = ahead;
        boolean differs = Math.abs(ahead) > CLOCK_TOLERANCE.toMillis();
        if (differs && !clockDiffers) {
            LOG.warn(
                    "clock of peer differs fellow=[{}] aheadMillis=[{}] effect=[no decision is lost,"
                            + " but an expiry comes at another moment; synchronize the clocks]",
                    address,
                    ahead);
        } else if (clockDiffers && !differs) {
            LOG.info("clock of peer agrees fellow=[{}] aheadMillis=[{}]", address, ahead);
        }
        clockDiffers = differs;
    }

    private void setState(PeerState next, String reason) {
        if (next != PeerState.ANSWERING) {
            // The peer's view of the brokers is no longer known.
            lastComparison = Divergence.NONE;
            divergence = Divergence.NONE;
        }
        if (next == state) {
            return;
        }
        state = next;
        if (next.isTrouble()) {
            LOG.warn(
                    "fellow state fellow=[{}] state=[{}] reason=[{}]",
                    address,
                    next.word(),
                    Quoted.boundedReason(reason));
        } else {
            LOG.info("fellow state fellow=[{}] state=[{}]", address, next.word());
        }
    }
}
