package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.access.BrokerUsers;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.interop.replica.Cluster.Machine;
import io.pharos.protocol.internal.access.Acl;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.PutAcl;
import io.pharos.protocol.internal.access.RotateSecret;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.access.UserRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Creates users, changes their entries and secrets, and deletes them. */
final class UserLoad extends SteppedLoad {
    private final Cluster cluster;

    /** The confirmed entries; empty for a deleted user. A name is absent while a change of it has an unknown result. */
    private final Map<String, Optional<List<AclEntry>>> confirmed = new ConcurrentHashMap<>();

    UserLoad(Clients clients) {
        super(Duration.ofSeconds(1));
        cluster = clients.cluster;
    }

    @Override
    void step(long number) {
        BrokerClient master = cluster.inspector.broker(cluster.inspector.routedMaster());
        String name = "user-" + number;
        List<AclEntry> entries =
                List.of(AclEntry.allow("Topic:" + name, AclAction.PUB), AclEntry.allow("Group:" + name, AclAction.SUB));
        master.call(new AddUser(new UserDetails(new UserInfo(name, "first", false, true), entries.subList(0, 1))));
        master.call(new PutAcl(false, new Acl(name, entries.subList(1, 2))));
        master.call(new RotateSecret(name, "second", Duration.ofDays(1).toMillis()));
        confirmed.put(name, Optional.of(entries));
        String old = "user-" + (number - 5);
        if (number % 4 != 0 && confirmed.remove(old) != null) {
            master.call(UserRequest.of(UserRequest.Kind.DELETE, old));
            confirmed.put(old, Optional.empty());
        }
    }

    static Map<String, UserDetails> read(BrokerClient broker) {
        return BrokerUsers.of(broker).list().stream().collect(Collectors.toMap(UserDetails::name, user -> user));
    }

    @Override
    public void assertStored(Machine replica) {
        Map<String, UserDetails> stored = read(cluster.client(replica));
        confirmed.forEach((name, entries) -> assertThat(Optional.ofNullable(stored.get(name))
                        .filter(user -> entries.isEmpty() || user.previousSecretUntil() > 0)
                        .map(UserDetails::entries))
                .as("user %s on %s", name, replica)
                .isEqualTo(entries));
    }
}
