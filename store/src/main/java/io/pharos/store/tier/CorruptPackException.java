package io.pharos.store.tier;

import java.io.IOException;

/** The object store has returned other bytes than were uploaded. */
public final class CorruptPackException extends IOException {
    private static final long serialVersionUID = 1L;

    CorruptPackException(Pack pack, long position) {
        super("the object " + pack.key() + " has a wrong checksum at byte " + position
                + "; if this repeats, restore the object from a copy of the bucket");
    }
}
