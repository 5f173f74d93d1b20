package io.pharos.client.internal;

import io.pharos.client.error.ClientInterruptedException;
import io.pharos.client.error.PharosException;
import io.pharos.client.error.UnavailableException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Turns futures into blocking calls with the client's exceptions. */
public final class Futures {
    private Futures() {}

    /** Waits for a future that has a timeout of its own. */
    public static <T> T join(CompletableFuture<T> future) {
        try {
            return future.get();
        } catch (InterruptedException interrupted) {
            throw interrupted(interrupted);
        } catch (ExecutionException failed) {
            throw typed(failed);
        }
    }

    /** Restores the interrupt flag and returns the exception to throw. */
    public static ClientInterruptedException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new ClientInterruptedException(cause);
    }

    public static Throwable unwrap(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause != null && (failure instanceof CompletionException || failure instanceof ExecutionException)
                ? unwrap(cause)
                : failure;
    }

    public static PharosException typed(Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof PharosException known) {
            return known;
        }
        return new UnavailableException(
                isLibraryFailure(cause)
                        ? "a library of this application cannot be loaded; check its dependencies and JVM options: "
                                + cause
                        : cause.getMessage()
                                + "; check that the broker is running and its advertised address is reachable",
                cause);
    }

    private static boolean isLibraryFailure(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof LinkageError || cause instanceof IllegalCallerException);
    }

    public static CompletableFuture<Void> all(Collection<? extends CompletableFuture<?>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
    }

    /** Waits until one of the events has ended in any way, or for the time. */
    public static void awaitAny(List<? extends CompletableFuture<?>> events, long millis) {
        join(CompletableFuture.anyOf(events.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(false, millis, TimeUnit.MILLISECONDS)
                .exceptionally(failure -> false));
    }
}
