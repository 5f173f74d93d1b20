package io.pharos.admin.internal.restart;

import java.util.concurrent.CompletableFuture;

/** The operator's way to restart or stop a server. */
@FunctionalInterface
public interface ServerAction {
    /** Starts the action. The result fails with a message for the operator. Cancelling it ends the action. */
    CompletableFuture<?> start(Server server);
}
