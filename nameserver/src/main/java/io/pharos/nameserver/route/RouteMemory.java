package io.pharos.nameserver.route;

/**
 * The approximate heap budgets of the routes, in bytes.
 *
 * @param registered for registered brokers and topics; registrations beyond it and a reserve of an eighth are rejected
 * @param bodies for cached registration bodies; other bodies are decoded each time
 * @param answers for cached route responses; other responses are encoded each time
 */
public record RouteMemory(long registered, long bodies, long answers) {
    private static final int REGISTERED_SHARE = 4;
    private static final int BODIES_SHARE = 8;
    private static final int LARGEST_SHARE = 4;
    private static final long LARGEST_BYTES = 250L << 20;

    /**
     * Divides a heap: a quarter for registrations and an eighth for bodies. The rest is for requests, watches,
     * responses, and the temporary memory of changes to many topics.
     *
     * @param heap the maximum heap size in bytes
     * @param answers the configured size of the response cache in bytes
     */
    public static RouteMemory of(long heap, long answers) {
        return new RouteMemory(heap / REGISTERED_SHARE, heap / BODIES_SHARE, answers);
    }

    /**
     * Returns how many registrations of the maximum size can be decoded and applied concurrently; at least 4.
     *
     * @param heap the maximum heap size in bytes
     */
    public static int registrationsAtATime(long heap) {
        return (int) (heap / Math.min(heap / LARGEST_SHARE, LARGEST_BYTES));
    }
}
