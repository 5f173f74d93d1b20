package io.pharos.broker.state.registration;

import io.pharos.protocol.route.DataVersion;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;

/**
 * An encoded registration, shared by all name servers. Immutable.
 *
 * @param full whether it has all topics, not just one
 * @param version the data version that the name servers hold afterwards
 * @param names the names of its topics
 * @param tableSize the number of all topics that the broker had at that time
 * @param bodies one body, or the pieces of a split registration in order
 */
record EncodedRegistration(boolean full, DataVersion version, Set<String> names, int tableSize, List<Body> bodies) {

    /** Bytes of all bodies. */
    long bytes() {
        return bodies.stream().mapToLong(body -> body.bytes().remaining()).sum();
    }

    /**
     * One body.
     *
     * @param bytes position and limit are not moved
     * @param compressed whether it is deflated
     * @param crc32 of the bytes
     */
    record Body(ByteBuffer bytes, boolean compressed, int crc32) {}
}
