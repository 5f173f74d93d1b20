package io.pharos.bench.push;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Invocable;

/** An endpoint on Jetty that reads each body, and responds with 204 after a delay. It blocks no thread. */
final class Receiver implements Closeable {
    private static final int BACKLOG = 4_096;

    final AtomicLong responses = new AtomicLong();
    final AtomicInteger maxOpen = new AtomicInteger();

    private final AtomicInteger open = new AtomicInteger();
    private final Server server = new Server(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Duration delay;
    private volatile CompletableFuture<Void> released = CompletableFuture.completedFuture(null);

    Receiver(Duration delay) throws IOException {
        this.delay = delay;
        ((ServerConnector) server.getConnectors()[0]).setAcceptQueueSize(BACKLOG);
        server.setHandler(new Handler.Abstract.NonBlocking() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                maxOpen.accumulateAndGet(open.incrementAndGet(), Math::max);
                response.setStatus(204);
                Content.Source.consumeAll(
                        request,
                        Callback.from(
                                Invocable.InvocationType.NON_BLOCKING,
                                () -> {
                                    var unused = released.thenRun(() -> respondLater(response, callback));
                                },
                                failure -> {
                                    open.decrementAndGet();
                                    callback.failed(failure);
                                }));
                return true;
            }
        });
        try {
            server.start();
        } catch (Exception failure) {
            throw new IOException("the endpoint did not start", failure);
        }
    }

    private void respondLater(Response response, Callback callback) {
        Runnable respond = () -> {
            open.decrementAndGet();
            responses.incrementAndGet();
            response.write(true, null, callback);
        };
        if (delay.isZero()) {
            respond.run();
        } else {
            var unused = timer.schedule(respond, delay.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    String url() {
        return server.getURI().toString();
    }

    /** Responds to nothing until the future is completed, so that a backlog can grow. */
    CompletableFuture<Void> hold() {
        released = new CompletableFuture<>();
        return released;
    }

    @Override
    public void close() throws IOException {
        timer.shutdownNow();
        try {
            server.stop();
        } catch (Exception failure) {
            throw new IOException("the endpoint did not stop", failure);
        }
    }
}
