package io.pharos.broker.replication.stream;

import io.pharos.base.Clock;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerIdentity;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.namesrv.GetBrokerClusterInfo;
import io.pharos.protocol.namesrv.GetBrokerMemberGroup;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.BrokerMemberGroup;
import io.pharos.protocol.route.ClusterInfo;
import io.pharos.server.peer.Peers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The registered members of this broker's group, as the name servers have them. Thread-safe; lookups block. */
public final class GroupDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(GroupDirectory.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final long FRESH_NANOS = Duration.ofMillis(200).toNanos();

    private final Peers peers;
    private final Supplier<BrokerConfig> config;
    private final Clock clock;
    private Map<Long, String> members = Map.of();
    private @Nullable Long queriedNanos;
    private int preferred;

    public GroupDirectory(Peers peers, Supplier<BrokerConfig> config, Clock clock) {
        this.peers = peers;
        this.config = config;
        this.clock = clock;
    }

    /** The master's address; null if none is registered. */
    public @Nullable String master() {
        return members().get(0L);
    }

    public List<String> slaves() {
        return members().entrySet().stream()
                .filter(member -> member.getKey() > 0)
                .map(Map.Entry::getValue)
                .toList();
    }

    /** The last known members stay while no name server responds. Successive lookups query different name servers. */
    private synchronized Map<Long, String> members() {
        if (queriedNanos != null && clock.monotonicNanos() - queriedNanos < FRESH_NANOS) {
            return members;
        }
        BrokerConfig current = config.get();
        List<String> nameServers = current.list(BrokerKeys.NAMESRV_ADDR);
        for (int tried = 0; tried < nameServers.size(); tried++) {
            preferred = (preferred + 1) % nameServers.size();
            try {
                members = query(nameServers.get(preferred), current.identity());
                break;
            } catch (IOException | RequestFailed failure) {
                LOG.debug("group members not looked up nameServer=[{}]", nameServers.get(preferred), failure);
            }
        }
        queriedNanos = clock.monotonicNanos();
        return members;
    }

    private Map<Long, String> query(String nameServer, BrokerIdentity self) throws IOException {
        try {
            Command response = peers.get(nameServer, new GetBrokerMemberGroup(self.cluster(), self.name()), TIMEOUT);
            return BrokerMemberGroup.decode(response.body()).addresses();
        } catch (Peers.Refused before5x) {
            Command response = peers.get(nameServer, new GetBrokerClusterInfo(), TIMEOUT);
            BrokerData group = ClusterInfo.decode(response.body()).brokers().get(self.name());
            return group == null ? Map.of() : group.addresses();
        }
    }
}
