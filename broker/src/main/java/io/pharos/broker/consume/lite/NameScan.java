package io.pharos.broker.consume.lite;

import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Visits the names of a parent on the loop. It releases the state's lock between short steps, so pops continue. */
final class NameScan {
    private static final int STEP = 1_024;

    private NameScan() {}

    static CompletableFuture<Void> run(LiteContext context, Parent parent, IntConsumer visitor) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        step(context, parent, visitor, 0, done);
        return done;
    }

    private static void step(
            LiteContext context, Parent parent, IntConsumer visitor, int from, CompletableFuture<Void> done) {
        Runnable task = () -> {
            try {
                if (visit(context, parent, visitor, from)) {
                    step(context, parent, visitor, from + STEP, done);
                } else {
                    done.complete(null);
                }
            } catch (RuntimeException failure) {
                done.completeExceptionally(failure);
            }
        };
        context.loop().execute(task);
    }

    /** Returns whether there are further ids. */
    private static boolean visit(LiteContext context, Parent parent, IntConsumer visitor, int from) {
        synchronized (context.state()) {
            IntStream.range(from, from + STEP).filter(parent.names::has).forEach(visitor);
            return from + STEP < parent.names.idLimit();
        }
    }
}
