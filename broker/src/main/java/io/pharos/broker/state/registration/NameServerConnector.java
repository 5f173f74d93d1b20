package io.pharos.broker.state.registration;

import io.pharos.remoting.Connection;
import java.util.concurrent.CompletableFuture;

/** Makes connections to name servers; see {@link io.pharos.remoting.RemotingClient#connect}. */
@FunctionalInterface
interface NameServerConnector {

    /** Connects to {@code host:port}, resolving the name again each time. Fails with {@link java.io.IOException}. */
    CompletableFuture<Connection> connect(String address);
}
