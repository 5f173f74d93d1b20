package io.pharos.base.internal;

import java.io.IOException;

/**
 * Whether the current thread may wait for a remote service, such as the bucket of tiered storage. The thread's owner
 * sets the policy, because a read deep in the store cannot know what other work it would delay.
 */
public final class RemoteWaits {
    private static final ThreadLocal<Policy> CURRENT = ThreadLocal.withInitial(() -> () -> true);

    private RemoteWaits() {}

    /** What happens when a thread needs a remote response. */
    public interface Policy {
        /** Whether the thread may wait now. If so, {@link #end} follows. */
        boolean tryBegin();

        default void end() {}

        /** Whether the thread may send a further request. */
        default boolean tryRequest() {
            return true;
        }
    }

    /** The response has not arrived, and the thread may not wait for it. A later attempt finds it. */
    public static final class PendingException extends IOException {
        private static final long serialVersionUID = 1L;

        public PendingException(String message) {
            super(message);
        }
    }

    /** A policy for one thread that never waits, and sends a limited number of requests for later attempts. */
    public static final class Never implements Policy {
        private int requestsLeft;
        private int refusals;

        private Never(int maxRequests) {
            requestsLeft = maxRequests;
        }

        @Override
        public boolean tryBegin() {
            refusals++;
            return false;
        }

        @Override
        public boolean tryRequest() {
            if (requestsLeft == 0) {
                refusals++;
                return false;
            }
            requestsLeft--;
            return true;
        }

        /** How many reads have gone without their response. */
        public int refusals() {
            return refusals;
        }
    }

    public static Never never(int maxRequests) {
        return new Never(maxRequests);
    }

    public static Policy current() {
        return CURRENT.get();
    }

    /** Runs a task under a policy. */
    public static void run(Policy policy, Runnable task) {
        Policy before = CURRENT.get();
        CURRENT.set(policy);
        try {
            task.run();
        } finally {
            CURRENT.set(before);
        }
    }

    /** Whether a failure is a {@link PendingException}, or wraps one. */
    public static boolean isPending(Throwable failure) {
        return failure instanceof PendingException || failure.getCause() instanceof PendingException;
    }
}
