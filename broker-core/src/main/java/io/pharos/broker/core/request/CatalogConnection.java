package io.pharos.broker.core.request;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Exchange;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The sender of the requests by which a broker repeats a cluster-wide change. The master that recorded the change has checked the operator's rights and quotas. */
public enum CatalogConnection implements Connection {
    INSTANCE;

    /** The context for one such request. */
    public static Exchange exchangeFor(RequestSpec<?> request) {
        return new Exchange(INSTANCE, Command.request(request.code(), 0, ExtFields.EMPTY, Command.NO_BODY), null);
    }

    public static boolean isSenderOf(Exchange exchange) {
        return exchange.connection() instanceof CatalogConnection;
    }

    @Override
    public long id() {
        return -1;
    }

    @Override
    public String peer() {
        return "catalog";
    }

    @Override
    public long heardNanos() {
        return 0;
    }

    @Override
    public void noticeLossWithin(Duration within) {}

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public CompletableFuture<Command> call(Request request, Duration timeout) {
        return CompletableFuture.failedFuture(new IOException("the catalog is no client"));
    }

    @Override
    public CompletableFuture<Void> notify(Request request) {
        return call(request, Duration.ZERO).thenAccept(response -> {});
    }

    @Override
    public void close() {}
}
