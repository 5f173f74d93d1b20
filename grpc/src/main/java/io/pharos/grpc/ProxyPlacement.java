package io.pharos.grpc;

import com.google.common.hash.Hashing;
import io.pharos.broker.frontend.send.Placement;

/** Places messages as Apache RocketMQ's proxy does. In {@code DIRECT} mode, the client has spread them already. */
record ProxyPlacement(boolean spreads) implements Placement {
    @Override
    public boolean followsJavaClient() {
        return false;
    }

    @Override
    public int indexOf(String identity, int count) {
        return Hashing.consistentHash(Hashing.murmur3_128().hashUnencodedChars(identity), count);
    }
}
