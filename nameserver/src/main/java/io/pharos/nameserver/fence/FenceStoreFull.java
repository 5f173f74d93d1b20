package io.pharos.nameserver.fence;

import java.io.IOException;

/** Thrown when there would be too many decisions. The message gives the limits and the remedy, but no path. */
final class FenceStoreFull extends IOException {
    private static final long serialVersionUID = 1L;

    FenceStoreFull(int decisions, int bytes) {
        super("there would be " + decisions + " fences in " + bytes + " bytes, those lifted within "
                + FenceDecisions.MEMORY.toDays() + " days included; at most " + FenceStore.MAX_DECISIONS + " in "
                + FenceStore.MAX_BYTES + " bytes are allowed; fence brokers or topics everywhere instead of topics on"
                + " brokers");
    }
}
