package io.pharos.interop.agent;

import java.util.concurrent.locks.LockSupport;

/** Bodies of the form {@code lag/KEY/NUMBER/MILLIS}. A listener returns at that time, so it stays behind by a constant time. */
public final class LaggingBodies {
    private static final long LAG_MILLIS = 3_000;

    private LaggingBodies() {}

    public static String of(String key, int number) {
        return "lag/" + key + "/" + number + "/" + (System.currentTimeMillis() + LAG_MILLIS);
    }

    public static String keyOf(String body) {
        return body.split("/", -1)[1];
    }

    public static int numberOf(String body) {
        return Integer.parseInt(body.split("/", -1)[2]);
    }

    /** When the body was created, in milliseconds since 1970. */
    public static long createdMillisOf(String body) {
        return Long.parseLong(body.split("/", -1)[3]) - LAG_MILLIS;
    }

    static void process(String body) {
        if (body.startsWith("lag/")) {
            LockSupport.parkUntil(Long.parseLong(body.split("/", -1)[3]));
        }
    }
}
