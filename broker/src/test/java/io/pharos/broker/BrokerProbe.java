package io.pharos.broker;

import io.pharos.broker.replication.replica.ReplicationFeature;
import io.pharos.broker.replication.stream.ReplicationStatus;
import io.pharos.broker.state.registration.RegistrationFeature;
import io.pharos.broker.storage.store.StorageFeature;
import java.util.List;
import java.util.Optional;

/** Reads a broker's state without a request, so it needs no credential, certificate or working network. */
public record BrokerProbe(Broker broker) {
    public boolean isMaster() {
        return replication().master();
    }

    /** 0 for a master with a fixed role, and before a controller has assigned an id. */
    public long replicaId() {
        return replication().id();
    }

    /** Why the broker does not do its job in its group. */
    public Optional<String> replicationProblem() {
        return Optional.ofNullable(storage().state().problem())
                .or(() -> Optional.ofNullable(replication().problem()));
    }

    public long logEnd() {
        return storage().store().logEnd();
    }

    /** The addresses of the name servers that have accepted its registration. */
    public List<String> registeredWith() {
        return broker.features()
                .feature(RegistrationFeature.class)
                .nameServers()
                .registeredWith();
    }

    private ReplicationStatus replication() {
        return broker.features().feature(ReplicationFeature.class).status();
    }

    private StorageFeature storage() {
        return broker.features().feature(StorageFeature.class);
    }
}
