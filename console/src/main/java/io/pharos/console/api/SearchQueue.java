package io.pharos.console.api;

import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.console.http.ApiException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Runs the message searches of one credential. Only one of them waits for the console's permit, so teams take turns. Thread-safe. */
final class SearchQueue {
    private static final int MAX_WAIT_SECONDS = 20;

    private final Semaphore own = new Semaphore(1, true);
    private final Semaphore shared;

    SearchQueue(Semaphore shared) {
        this.shared = shared;
    }

    Object run(Supplier<Object> search) {
        return holding(own, () -> holding(shared, search));
    }

    private static Object holding(Semaphore permit, Supplier<Object> search) {
        try {
            if (!permit.tryAcquire(MAX_WAIT_SECONDS, TimeUnit.SECONDS)) {
                throw new ApiException(503, null, "other message searches are running; try again");
            }
        } catch (InterruptedException interrupted) {
            throw AdminException.interrupted();
        }
        try {
            return search.get();
        } finally {
            permit.release();
        }
    }
}
