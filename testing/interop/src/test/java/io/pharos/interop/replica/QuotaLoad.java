package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.interop.replica.Cluster.Machine;
import io.pharos.protocol.internal.quota.DeleteQuota;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.ListQuotas;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.SetQuota;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Sets and deletes quotas of users and groups. While they exist, the other loads pass the quota stage. */
final class QuotaLoad extends SteppedLoad {
    private final Cluster cluster;

    /** The confirmed quotas. A subject is absent while a change of it has an unknown result. */
    private final Map<QuotaSubject, Optional<Quota>> confirmed = new ConcurrentHashMap<>();

    QuotaLoad(Clients clients) {
        super(Duration.ofMillis(500));
        cluster = clients.cluster;
    }

    @Override
    void step(long number) {
        BrokerClient master = cluster.inspector.broker(cluster.inspector.routedMaster());
        Quota quota = new Quota(subject(number), Map.of(Limit.MESSAGES_OUT, number));
        master.call(new SetQuota(quota));
        confirmed.put(quota.subject(), Optional.of(quota));
        QuotaSubject old = subject(number - 10);
        if (number % 8 != 0 && confirmed.remove(old) != null) {
            master.call(new DeleteQuota(old, Set.of()));
            confirmed.put(old, Optional.empty());
        }
    }

    private static QuotaSubject subject(long number) {
        String name = "limited-" + number;
        return number % 3 == 0 ? QuotaSubject.group(name) : QuotaSubject.user(name);
    }

    static Map<QuotaSubject, Quota> read(BrokerClient broker) {
        return broker.read(new ListQuotas(), Quota::decodeAll).stream()
                .collect(Collectors.toMap(Quota::subject, quota -> quota));
    }

    @Override
    public void assertStored(Machine replica) {
        Map<QuotaSubject, Quota> stored = read(cluster.client(replica));
        confirmed.forEach((subject, quota) -> assertThat(stored.get(subject))
                .as("quota of %s on %s", subject, replica)
                .isEqualTo(quota.orElse(null)));
    }
}
