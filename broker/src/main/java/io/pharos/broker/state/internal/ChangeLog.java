package io.pharos.broker.state.internal;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.store.MessageStore;
import io.pharos.store.StoreRefused;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The state records of one component, for callers that may block. Thread-safe. */
public final class ChangeLog {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final StateLog state;
    private final StateComponent component;
    private final MessageStore store;

    ChangeLog(StateLog state, StateComponent component, MessageStore store) {
        this.state = state;
        this.component = component;
        this.store = store;
    }

    /** False on a slave. */
    public boolean isWritable() {
        return store.fenced().isEmpty();
    }

    /**
     * Appends a change, and waits until it is confirmed, applied and flushed.
     *
     * @throws RequestFailed 14 if the broker is no master, or its disk or its replicas did not accept the change
     */
    public void commit(byte[] change) throws IOException {
        try {
            state.commit(component, change).get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (StoreRefused refused) {
            throw refusal(refused);
        } catch (ExecutionException failure) {
            throw refusal(failure.getCause() == null ? failure : failure.getCause());
        } catch (TimeoutException slow) {
            throw new IOException("the change was not confirmed within " + TIMEOUT.toSeconds() + " s", slow);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for the commit log", stop);
        }
        store.log().flush();
        state.snapshots().writeSoon();
    }

    private static RequestFailed refusal(Throwable cause) {
        return new RequestFailed(ResponseCode.SERVICE_NOT_AVAILABLE, "change not stored: " + cause.getMessage());
    }

    /** Appends a change without waiting; false if the log refused it. */
    public boolean offer(byte[] change) {
        try {
            var unused = state.commit(component, change);
            return true;
        } catch (StoreRefused refused) {
            return false;
        }
    }

    /** The component has changed without a record, so its next snapshot must be written. */
    public void changedLocally() {
        state.snapshots().touch(component);
    }
}
