package io.pharos.broker.replication.failover;

import io.pharos.broker.config.BrokerIdentity;
import io.pharos.broker.replication.stream.ReplicaContext;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.namesrv.GetBrokerMemberGroup;
import io.pharos.protocol.route.BrokerMemberGroup;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a former master registered as the master until its successor has replaced it at the name servers. It relays sends
 * meanwhile, whereas Apache RocketMQ's producers fail at once on a route without a master. Runs on the replication loop.
 *
 * <p>A master that hands its role over holds new requests until its log is confirmed, and relays them to its successor.
 * It stays in the routes until the name servers list that successor, for at most 10 s.
 */
public final class RouteHandover {
    /** For a successor that cannot reach a name server. */
    static final Duration MAX_WAIT = Duration.ofSeconds(10);

    private static final Duration POLL = Duration.ofMillis(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final ReplicaContext context;
    private final BrokerIdentity self;
    private final Supplier<List<String>> nameServers;
    private volatile boolean registeredAsMaster;

    /** Each change of the registration supersedes one that waits. */
    private long changes;

    /** A change, and the name servers that may still list this broker as the master. */
    private record Waiting(long number, Runnable change, Set<String> nameServers, long sinceNanos) {}

    /** {@code nameServers} supplies those that have this broker's registration. */
    public RouteHandover(ReplicaContext context, BrokerIdentity self, Supplier<List<String>> nameServers) {
        this.context = context;
        this.self = self;
        this.nameServers = nameServers;
    }

    /** Whether routes may still depend on this broker for their master. Thread-safe. */
    public boolean isRegisteredAsMaster() {
        return registeredAsMaster;
    }

    /** Changes the registration at once. */
    public void now(boolean asMaster, Runnable change) {
        changes++;
        change.run();
        registeredAsMaster = asMaster;
    }

    /** Makes a change after which this broker is not registered as the master, once no route needs it as that. */
    public void afterSuccessor(Runnable change) {
        List<String> addresses = registeredAsMaster ? nameServers.get() : List.of();
        if (addresses.isEmpty()) {
            now(false, change);
            return;
        }
        Waiting waiting = new Waiting(++changes, change, new LinkedHashSet<>(addresses), context.nowNanos());
        addresses.forEach(address -> check(waiting, address));
    }

    private void check(Waiting waiting, String address) {
        var unused = context.peers()
                .call(address, new GetBrokerMemberGroup(self.cluster(), self.name()), TIMEOUT)
                .whenComplete((response, failure) -> context.execute(() -> checked(waiting, address, response)));
    }

    private void checked(Waiting waiting, String address, @Nullable Command response) {
        if (waiting.number != changes) {
            return;
        }
        if (listsSelfAsMaster(response) && context.nowNanos() - waiting.sinceNanos < MAX_WAIT.toNanos()) {
            context.later(POLL, () -> check(waiting, address));
            return;
        }
        waiting.nameServers.remove(address);
        if (waiting.nameServers.isEmpty()) {
            now(false, waiting.change);
        }
    }

    private boolean listsSelfAsMaster(@Nullable Command response) {
        if (response == null || response.code() != ResponseCode.SUCCESS) {
            return false;
        }
        try {
            String master =
                    BrokerMemberGroup.decode(response.body()).addresses().get(0L);
            return self.address().equals(master);
        } catch (RequestFailed unreadable) {
            return false;
        }
    }
}
