package io.pharos.nameserver.kv;

import java.io.IOException;

/**
 * Thrown when a change would exceed {@link KvStore#MAX_BYTES}. The message gives the sizes and the remedy, but no path.
 */
public final class KvStoreFull extends IOException {
    private static final long serialVersionUID = 1L;

    KvStoreFull(int bytes) {
        super("the kv store would hold " + bytes + " bytes, at most " + KvStore.MAX_BYTES
                + " are allowed; delete entries first");
    }
}
