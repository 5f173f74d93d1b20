package io.pharos.protocol.internal.registration;

/** The limit of the topics, attributes and mapped queues in one body of a registration. */
public final class RegistrationParts {
    /** For the heap of this process. */
    public static final int MAX = maxFor(Runtime.getRuntime().maxMemory());

    private RegistrationParts() {}

    /** The limit for a heap of the given size in bytes. Each part needs a few hundred bytes while it is applied. */
    public static int maxFor(long heap) {
        return (int) Math.min(500_000, heap / 2_000);
    }
}
