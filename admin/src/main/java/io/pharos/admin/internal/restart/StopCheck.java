package io.pharos.admin.internal.restart;

import io.pharos.admin.internal.restart.Permits.Permit;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Poller;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Says whether a server can stop now. A yes is a permit, which keeps the other servers of its group from getting one. */
public final class StopCheck {
    /** A permit that is not used expires after this time. It covers the longest stop of a broker. */
    public static final Duration LIFETIME = Duration.ofMinutes(2);

    private static final int MIN_PAUSE_MILLIS = 150;

    private final AdminClient client;

    public StopCheck(AdminClient client) {
        this.client = client;
    }

    /**
     * The answer.
     *
     * @param server null if the cluster could not be read, or has no such server
     * @param refusal null for a yes
     */
    public record Verdict(@Nullable Server server, @Nullable Refusal refusal) {}

    /** Asks until the answer is yes or the time is over. */
    public Verdict ask(String address, Duration wait) throws InterruptedException {
        Addresses.check(address);
        long start = client.clock().monotonicNanos();
        while (true) {
            Verdict verdict = ask(address, false);
            if (verdict.refusal() == null || client.clock().monotonicNanos() - start >= wait.toNanos()) {
                return verdict;
            }
            pause(client.poller());
        }
    }

    /** The time is random, because two callers that ask at the same moment can both be refused. */
    static void pause(Poller poller) throws InterruptedException {
        poller.sleep(Duration.ofMillis(ThreadLocalRandom.current().nextInt(MIN_PAUSE_MILLIS, 2 * MIN_PAUSE_MILLIS)));
    }

    /**
     * Asks once.
     *
     * @param force ignores a {@link Refusal#permanent} refusal
     */
    Verdict ask(String address, boolean force) {
        Server server = null;
        try {
            ClusterView cluster = ClusterView.read(client);
            server = cluster.find(client, address).orElse(null);
            Optional<Refusal> refusal = server == null
                    ? Refusal.forNow("the cluster has no such server; see 'pharos cluster'")
                    : acquire(cluster, server, force);
            return new Verdict(server, refusal.orElse(null));
        } catch (AdminException failure) {
            return new Verdict(server, new Refusal(failure.getMessage(), false));
        }
    }

    private Optional<Refusal> acquire(ClusterView cluster, Server server, boolean force) {
        Optional<Refusal> refusal = check(cluster, server, force);
        if (refusal.isPresent()) {
            return refusal;
        }
        Permits permits = new Permits(client, cluster.nameServers());
        Permit permit = permits.acquire(
                server.scope(),
                server.address(),
                Runs.of(client, server.role(), server.address()),
                LIFETIME,
                other -> Runs.restarted(other.run(), Runs.of(client, server.role(), other.holder())));
        if (!permit.holder().equals(server.address())) {
            long seconds = Math.max(1, (permit.expiresMillis() - client.clock().wallMillis()) / 1_000);
            return Refusal.forNow(permit.holder()
                    + " has the permission to stop; that ends when it has restarted, or in " + seconds + " s");
        }
        boolean granted = false;
        try {
            // The previous holder may have stopped since the first check.
            refusal = check(ClusterView.read(client), server, force);
            granted = refusal.isEmpty();
            return refusal;
        } finally {
            if (!granted) {
                permits.release(permit);
            }
        }
    }

    private Optional<Refusal> check(ClusterView cluster, Server server, boolean force) {
        if (cluster.controllers().size() > cluster.nameServers().size()
                && cluster.views().keySet().stream()
                        .anyMatch(address ->
                                ClusterView.controllerOf(client, address).isPresent())) {
            return Refusal.forNow("there are " + cluster.controllers().size() + " controllers, but only "
                    + cluster.nameServers().size() + " known name servers; give all name servers with -n");
        }
        return new StopRules(client, cluster).check(server).filter(refusal -> !(force && refusal.permanent()));
    }
}
