package io.pharos.protocol.internal.replication;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.BinaryMapper;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import java.nio.ByteBuffer;

/**
 * REPLICA_PROOF (31089): identifies a slave whose connections come from another address than it registered. The master
 * sends a random number to the registered address, and the slave returns it over its own connections before it
 * responds.
 *
 * @param challenge true from the master, false from the slave
 */
public record ReplicaProof(boolean challenge, long nonce) implements DeclaredRequest {
    public static final RequestSpec<ReplicaProof> SPEC = new RequestSpec<>(
            31_089, "REPLICA_PROOF", command -> Wire.decode("REPLICA_PROOF", command.body(), ReplicaProof.class));

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(Wire.encode(this, BinaryMapper::write));
    }
}
