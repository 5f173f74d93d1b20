package io.pharos.broker.core.message;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.store.Appended;
import io.pharos.store.MessageStore;
import io.pharos.store.StoreRefused;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Converts the store's results and rejections to responses for clients. */
public final class StoreResponses {
    private StoreResponses() {}

    /** Returns the result of an append, or throws the error for the client if the append failed. */
    public static Appended outcome(@Nullable Appended appended, @Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof StoreRefused refused) {
            throw of(refused);
        }
        if (cause instanceof RequestFailed refusal) {
            throw refusal;
        }
        if (cause instanceof RejectedExecutionException busy) {
            throw busy;
        }
        if (appended == null) {
            throw new IllegalStateException("the store returned no result", failure);
        }
        return appended;
    }

    /** 0, or the response code that says which of replication and flush did not finish in time. */
    public static int codeOf(Appended appended) {
        if (!appended.replicated()) {
            return appended.replicaMissing() ? ResponseCode.SLAVE_NOT_AVAILABLE : ResponseCode.FLUSH_SLAVE_TIMEOUT;
        }
        return appended.durable() ? ResponseCode.SUCCESS : ResponseCode.FLUSH_DISK_TIMEOUT;
    }

    /** Explains a result of {@link #codeOf}; null for success. */
    public static @Nullable String remarkOf(int code) {
        return switch (code) {
            case ResponseCode.FLUSH_DISK_TIMEOUT -> "stored, but not flushed in time";
            case ResponseCode.SLAVE_NOT_AVAILABLE -> "stored on the master only: too few slaves are available";
            case ResponseCode.FLUSH_SLAVE_TIMEOUT -> "stored, but the slaves did not acknowledge it in time";
            default -> null;
        };
    }

    /** Refuses a request that only a master serves. */
    public static void checkMaster(MessageStore store) {
        store.fenced().ifPresent(refused -> {
            throw new RequestFailed(ResponseCode.SLAVE_NOT_AVAILABLE, String.valueOf(refused.getMessage()));
        });
    }

    /** Throws if the store rejects messages. Must be called before a topic is created for a message. */
    public static void checkWritable(MessageStore store) {
        store.fenced().or(store::refusal).ifPresent(refused -> {
            throw of(refused);
        });
    }

    public static RequestFailed of(StoreRefused refused) {
        int code = switch (refused.reason()) {
            case ILLEGAL -> ResponseCode.MESSAGE_ILLEGAL;
            // Not SYSTEM_BUSY, which 4.9 producers treat as final. On this code, all producers try another broker.
            case BUSY, UNAVAILABLE, CLOSED -> ResponseCode.SERVICE_NOT_AVAILABLE;
        };
        return new RequestFailed(code, String.valueOf(refused.getMessage()));
    }
}
