package io.pharos.broker.replication.failover;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.server.peer.Peers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Simulated time, processes and network. Everything that happens follows from the seed. */
final class SimWorld implements Clock {
    private static final Logger LOG = LoggerFactory.getLogger(SimWorld.class);

    final Random random;
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::nanos).thenComparingLong(Event::order));
    private final Map<String, Program> listening = new HashMap<>();
    private final Set<String> cuts = new HashSet<>();
    private final Map<Long, Long> lastArrival = new HashMap<>();
    private final List<Call> calls = new ArrayList<>();
    private long now;
    private long order;
    private long processes;

    /** Whether heartbeats and their responses are lost, delayed and repeated. */
    boolean unreliable;

    BiConsumer<Program, Request> onCall = (from, request) -> {};

    private record Event(long nanos, long order, Runnable task) {}

    private record Call(Program from, Program to, CompletableFuture<Command> response) {}

    /** A server's side of a process. */
    interface Server {
        CompletableFuture<byte[]> handle(Command command, long connection);

        void connectionClosed(long connection);
    }

    SimWorld(long seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
    }

    @Override
    public long wallMillis() {
        return now / 1_000_000;
    }

    @Override
    public long monotonicNanos() {
        return now;
    }

    void trace(Object... event) {
        LOG.info("at {} ms: {}", wallMillis(), Arrays.toString(event));
    }

    void after(long millis, Runnable task) {
        at(now + millis * 1_000_000, task);
    }

    private void at(long nanos, Runnable task) {
        events.add(new Event(nanos, order++, task));
    }

    void run(long millis) {
        long until = now + millis * 1_000_000;
        while (!events.isEmpty() && events.peek().nanos <= until) {
            Event next = events.remove();
            now = next.nanos;
            next.task.run();
        }
        now = until;
        calls.removeIf(call -> call.response.isDone());
    }

    /** Drops everything from one address to another for a while. */
    void cut(String from, String to, long millis) {
        cuts.add(from + ">" + to);
        after(millis, () -> cuts.remove(from + ">" + to));
    }

    void heal() {
        cuts.clear();
        unreliable = false;
    }

    boolean refuses(Program from, String address) {
        return !listening.containsKey(address) && !isCut(from.address, address) && !isCut(address, from.address);
    }

    private boolean isCut(String from, String to) {
        return cuts.contains(from + ">" + to);
    }

    /** One run of a program at an address. */
    final class Program implements Scheduler, Peers {
        final String address;
        private final long number = ++processes;
        Server server;
        boolean alive = true;
        private long frozenUntil;
        private long blockedUntil;

        Program(String address) {
            this.address = address;
            listening.put(address, this);
        }

        void freeze(long millis) {
            frozenUntil = Math.max(frozenUntil, now + millis * 1_000_000);
        }

        /** Ends it. Its peers notice at once only if its host is still there to close the connections. */
        void kill(boolean hostSurvives) {
            alive = false;
            listening.remove(address);
            if (!hostSurvives) {
                return;
            }
            for (Call call : List.copyOf(calls)) {
                if (call.to == this) {
                    send(this, call.from, () -> call.response.completeExceptionally(new IOException("closed")));
                }
            }
            listening.values().stream()
                    .sorted(Comparator.comparingLong(peer -> peer.number))
                    .forEach(peer -> send(this, peer, () -> peer.server.connectionClosed(number)));
        }

        private void run(Runnable task) {
            if (alive && now < frozenUntil) {
                at(frozenUntil, () -> run(task));
            } else if (alive) {
                task.run();
            }
        }

        @Override
        public Cancellation schedule(Duration delay, Runnable task) {
            at(Math.max(frozenUntil, now + delay.toNanos()), () -> run(task));
            return () -> {};
        }

        @Override
        public Cancellation every(Duration period, Runnable task) {
            return schedule(period, () -> {
                task.run();
                every(period, task);
            });
        }

        /** Runs tasks in order, each after a while. */
        void blocking(Runnable task) {
            long millis = random.nextInt(20) == 0 ? random.nextInt(800) : random.nextInt(5);
            blockedUntil = Math.max(Math.max(blockedUntil, frozenUntil), now) + millis * 1_000_000;
            at(blockedUntil, () -> run(task));
        }

        @Override
        public CompletableFuture<Command> call(String target, Request request, Duration timeout) {
            onCall.accept(this, request);
            CompletableFuture<Command> response = new CompletableFuture<>();
            schedule(timeout, () -> response.completeExceptionally(new TimeoutException("timeout")));
            Program to = listening.get(target);
            if (to == null) {
                if (refuses(this, target)) {
                    schedule(Duration.ofMillis(1), () -> response.completeExceptionally(new IOException("refused")));
                }
                return response;
            }
            calls.add(new Call(this, to, response));
            Command command = Command.request(request.spec().code(), 0, request.toExt(), request.body());
            boolean heartbeat = request instanceof ReplicaHeartbeat;
            transmit(
                    this,
                    to,
                    heartbeat,
                    () -> serve(
                            to,
                            command,
                            reply -> transmit(
                                    to, this, heartbeat, () -> response.complete(Command.response(0, reply)))));
            return response;
        }

        private void serve(Program to, Command command, Consumer<Reply> reply) {
            CompletableFuture<byte[]> body;
            try {
                body = to.server.handle(command, number);
            } catch (RequestFailed refused) {
                body = CompletableFuture.failedFuture(refused);
            }
            var unused = body.whenComplete((bytes, failure) -> {
                RequestFailed refused =
                        (RequestFailed) (failure instanceof CompletionException ? failure.getCause() : failure);
                reply.accept(refused == null ? Reply.ok(bytes) : Reply.failed(refused.code(), refused.remark()));
            });
        }
    }

    private void transmit(Program from, Program to, boolean heartbeat, Runnable arrival) {
        int fate = heartbeat && unreliable ? random.nextInt(20) : -1;
        if (fate == 1 || fate == 2) {
            after(random.nextInt(4_000), () -> to.run(arrival));
        }
        if (fate != 0 && fate != 1) {
            send(from, to, arrival);
        }
    }

    /** In order, like TCP. */
    private void send(Program from, Program to, Runnable arrival) {
        long latency = (random.nextInt(50) == 0 ? random.nextInt(200_000) : 200 + random.nextInt(3_000)) * 1_000L;
        at(lastArrival.merge(from.number << 32 | to.number, now + latency, Math::max), () -> {
            if (!isCut(from.address, to.address)) {
                to.run(arrival);
            }
        });
    }
}
