package io.pharos.client.producer;

import io.pharos.client.error.PharosException;
import io.pharos.client.internal.tracing.Observer;
import io.pharos.client.message.SendReceipt;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.SendMessage;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A message between the send call and its outcome. Mutable fields are guarded by its {@link TopicSender}. */
final class PendingSend {
    /** Heap taken by the objects around the message's bytes. */
    private static final int OVERHEAD_BYTES = 400;

    final EncodedMessage message;
    /** Copies of the message's values, which save a cache miss for each message of a batch. */
    final int wireBytes;

    final int sysFlag;
    final byte[] idPrefix;
    final int idCounter;

    final long startNanos;
    /** The application has no access to the future, so any thread may complete it. */
    final boolean synchronous;

    final CompletableFuture<SendReceipt> future = new CompletableFuture<>();

    SendBuffer.@Nullable Generation generation;

    Observer.@Nullable Send observed;
    /** Must be sent in a request of its own. */
    boolean solo;
    /** Its outcome is decided, although a request with it may still be in flight. */
    boolean finished;
    /** Where a failed request may have stored it. Only that broker group would recognize a repeat. */
    @Nullable
    MessageQueue uncertainAt;

    /** The names of the brokers that have rejected it. */
    Set<String> rejectedBy = Set.of();

    @Nullable
    SendReceipt receipt;

    SendMessage.@Nullable Answer response;

    boolean replacedTimer;

    /** The address of the broker that sent the response. */
    @Nullable
    String storedAt;

    @Nullable
    PharosException failure;

    PendingSend(EncodedMessage message, long startNanos, boolean synchronous) {
        this.message = message;
        wireBytes = message.entry().length;
        sysFlag = message.sysFlag();
        idPrefix = message.id().prefix();
        idCounter = message.id().counter();
        this.startNanos = startNanos;
        this.synchronous = synchronous;
        solo = message.delayed() || message.prioritized();
    }

    String id() {
        return MessageIds.text(idPrefix, idCounter);
    }

    int heapBytes() {
        return wireBytes + OVERHEAD_BYTES;
    }

    void completeFuture() {
        if (observed != null && receipt != null) {
            observed.succeeded(receipt, Objects.requireNonNull(response), Objects.requireNonNull(storedAt));
        } else if (observed != null) {
            observed.failed(Objects.requireNonNull(failure));
        }
        if (receipt != null) {
            future.complete(receipt);
        } else {
            future.completeExceptionally(Objects.requireNonNull(failure));
        }
    }
}
