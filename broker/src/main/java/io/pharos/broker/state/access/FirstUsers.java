package io.pharos.broker.state.access;

import io.pharos.base.FileOps;
import io.pharos.broker.config.AccessKeys;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.remoting.RemotingClient;
import io.pharos.server.AccessSetup;
import io.pharos.server.RemotingSetup;
import io.pharos.server.peer.RemotingPeers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides with which users a new store starts. A secret in its configuration may have been revoked since, so the cluster's
 * users take the place of the configured ones. Thread-safe; blocks.
 *
 * <p>The empty file {@code users-pending} keeps a store new across restarts, until it has stored those users.
 */
final class FirstUsers {
    private static final Logger LOG = LoggerFactory.getLogger(FirstUsers.class);

    private final Accounts accounts;
    private final SecretTransfer transfer;
    private final FeatureContext context;
    private final @Nullable Supplier<Credential> server;
    private final Path marker;
    private volatile boolean isPending;
    private boolean isDenied;
    private final CompletableFuture<Boolean> decided = new CompletableFuture<>();

    FirstUsers(AccessControl access, AccessSetup setup, FeatureContext context) {
        this.context = context;
        accounts = access.accounts;
        server = setup.peerCredential();
        transfer = new SecretTransfer(accounts, server);
        marker = context.config().get().place(BrokerKeys.STORE_PATH_ROOT_DIR).resolve("users-pending");
    }

    /** Makes the first attempt. Call it before the broker appends to its log or opens its port. */
    synchronized void start(boolean isLogEmpty) {
        isPending = isLogEmpty || Files.exists(marker);
        if (isPending && accounts.lacksConfigured() && !context.config().get().get(AccessKeys.ALLOW_WEAKER)) {
            accounts.withhold(PeerUsers.NO_USERS);
            decide();
            mark(isPending);
        } else if (isPending) {
            mark(false);
        }
        notifyIfDecided();
    }

    private void notifyIfDecided() {
        if (accounts.withheld() == null || isDenied) {
            decided.complete(true);
        }
    }

    /** Completes once the store has its users, or waiting for them is of no use. */
    CompletableFuture<Boolean> whenDecided() {
        return decided.copy();
    }

    boolean isPending() {
        return isPending;
    }

    /** Asks again until the users are stored, because a replica can wait for its election while a secret is rotated. */
    synchronized void refresh() {
        if (isPending && !accounts.lacksConfigured()) {
            mark(false);
        } else if (isPending
                && !isDenied
                && (accounts.withheld() != null || accounts.table().rows().isEmpty())) {
            decide();
        }
        notifyIfDecided();
    }

    private void decide() {
        BrokerConfig config = context.config().get();
        try (RemotingClient client =
                new RemotingClient("first-users", RemotingSetup.ofClient(config), context.clock(), context.timer())) {
            PeerUsers.Verdict verdict =
                    new PeerUsers(config, new RemotingPeers(client, null), server == null ? null : server.get()).ask();
            if (verdict instanceof PeerUsers.Copy copy) {
                accounts.startWith(copy.users().stream()
                        .filter(user -> accounts.configuredBy(user.name()) != null
                                || (user.user().isSuper() && accounts.inFiles(user.name()) == null))
                        .map(transfer::open)
                        .toList());
            } else if (verdict instanceof PeerUsers.Unknown unknown) {
                isDenied = unknown.isDenied();
                keepWaiting(unknown.reason());
            } else if (accounts.withheld() != null) {
                accounts.withhold(null);
                mark(false);
            }
        } catch (IOException | RequestFailed failure) {
            keepWaiting(String.valueOf(failure.getMessage()));
        }
    }

    private void keepWaiting(String reason) {
        String problem = PeerUsers.NO_USERS + ": " + reason;
        if (accounts.withheld() != null && !problem.equals(accounts.withheld())) {
            LOG.warn("configured users not applied reason=[{}]", Quoted.boundedReason(problem));
            accounts.withhold(problem);
        }
    }

    private void mark(boolean pending) {
        isPending = pending;
        try {
            if (pending) {
                FileOps.system().writeAndSync(marker, new byte[0]);
                FileOps.system().syncFolder(marker.resolveSibling("."));
            } else {
                Files.deleteIfExists(marker);
            }
        } catch (IOException failure) {
            LOG.error("state of the first users not recorded; check the disk file=[{}]", marker, failure);
        }
    }
}
