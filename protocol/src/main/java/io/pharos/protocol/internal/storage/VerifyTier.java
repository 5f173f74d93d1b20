package io.pharos.protocol.internal.storage;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * VERIFY_TIER (31181): compares a replica's catalog with tiered storage, and changes nothing.
 *
 * <p>The code is 1 while another verification runs.
 *
 * @param deep whether every block is read and checked, and not only each object's size
 */
public record VerifyTier(boolean deep) implements HeaderRequest {
    public static final RequestSpec<VerifyTier> SPEC = HeaderMapper.spec(31_181, "VERIFY_TIER", VerifyTier.class);

    /**
     * The response's body.
     *
     * @param objects in the catalog
     * @param strays objects that the catalog does not have
     * @param examples the first of the missing, corrupt and stray objects, a line each
     */
    public record Answer(long objects, long bytes, long missing, long corrupt, long strays, List<String> examples) {

        public byte[] encode() {
            return JsonMapper.LENIENT.encode(this);
        }

        public static Answer decode(ByteBuffer body) {
            return JsonMapper.LENIENT.decode("tier verification", body, Answer.class);
        }
    }
}
