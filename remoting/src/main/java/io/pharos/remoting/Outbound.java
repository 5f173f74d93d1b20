package io.pharos.remoting;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.LentBody;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Work that another thread passes to a connection's event loop. It is a node of an intrusive list. */
final class Outbound {
    /** The sentinel that marks a connection which accepts no more items. */
    static final Outbound CLOSED = new Outbound(null, null, null, null);

    final @Nullable Command command;

    /** The command's zero-copy body, if it has one. The consumer of the item must release it. */
    final @Nullable LentBody lent;

    /** The request that this item completes; null for none. */
    final @Nullable RequestRun request;

    final @Nullable CompletableFuture<Void> written;

    @Nullable
    Outbound next;

    private Outbound(
            @Nullable Command command,
            @Nullable LentBody lent,
            @Nullable RequestRun request,
            @Nullable CompletableFuture<Void> written) {
        this.command = command;
        this.lent = lent;
        this.request = request;
        this.written = written;
    }

    /** The response to an accepted request. The command is null if the request was one-way. */
    static Outbound response(RequestRun request, @Nullable Command command, @Nullable LentBody lent) {
        return new Outbound(command, lent, request, null);
    }

    /** An outgoing request, whose response is awaited elsewhere. */
    static Outbound call(Command command) {
        return new Outbound(command, null, null, null);
    }

    /** A one-way request. The future completes when it has been written. */
    static Outbound oneWay(Command command, CompletableFuture<Void> written) {
        return new Outbound(command, null, null, written);
    }

    /** Drops the item without sending it. */
    void fail(String reason) {
        if (lent != null) {
            lent.release();
        }
        if (written != null) {
            written.completeExceptionally(new IOException(reason));
        }
    }

    /** Reverses the list that starts at {@code last}, so that the oldest item comes first. */
    static Outbound inOrder(Outbound last) {
        Outbound front = last;
        Outbound rest = last.next;
        front.next = null;
        while (rest != null) {
            Outbound following = rest.next;
            rest.next = front;
            front = rest;
            rest = following;
        }
        return front;
    }
}
