package io.pharos.broker.state.registration;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Collectors;

/** Resolves a host name to its current addresses. */
@FunctionalInterface
interface NameLookup {

    /**
     * Resolves a name without blocking.
     *
     * @return the addresses as text; fails if the name is unknown
     */
    CompletionStage<Set<String>> addressesOf(String host);

    /**
     * Returns the system's resolver.
     *
     * @param blocking runs the lookups, which may take seconds
     */
    static NameLookup system(Executor blocking) {
        return host -> {
            try {
                return CompletableFuture.supplyAsync(() -> resolve(host), blocking);
            } catch (RejectedExecutionException full) {
                return CompletableFuture.failedFuture(full);
            }
        };
    }

    private static Set<String> resolve(String host) {
        try {
            return Arrays.stream(InetAddress.getAllByName(host))
                    .map(InetAddress::getHostAddress)
                    .collect(Collectors.toUnmodifiableSet());
        } catch (UnknownHostException unknown) {
            throw new CompletionException(unknown);
        }
    }
}
