package io.pharos.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.pharos.base.EventLoop;
import io.pharos.base.FolderLock;
import io.pharos.simulation.internal.network.Network;
import io.pharos.simulation.internal.runtime.Machine;
import io.pharos.simulation.internal.runtime.SimulatedProcess;
import io.pharos.simulation.internal.runtime.Simulator;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Tests of the simulator itself. They need its JVM, so {@link SimulationMain} runs them. */
final class SimulatorChecks {
    private static final long HOUR_MILLIS = 3_600_000;

    private SimulatorChecks() {}

    interface Check {
        void run() throws Exception;
    }

    static Map<String, Check> all() {
        return new TreeMap<>(Map.of(
                "every kind of wait takes virtual time", simulated(SimulatorChecks::waitsAreVirtual),
                "each machine has its own wall clock", simulated(SimulatorChecks::wallClocksDiffer),
                "a frozen process does nothing until it is thawed", simulated(SimulatorChecks::freeze),
                "a kill runs no cleanup, and releases locks", simulated(SimulatorChecks::kill),
                "a cut link delays data, and a kill closes sockets", simulated(SimulatorChecks::network),
                "a busy thread does not stop the others", simulated(SimulatorChecks::preemption),
                "a power failure can lose each unflushed page", simulated(DiskChecks::powerFailure),
                "the system writes old pages back", simulated(DiskChecks::writeBack),
                "a disk fills to the last byte, and returns errors", simulated(DiskChecks::fullAndFailing),
                "the seed decides the order of threads, and random numbers", SimulatorChecks::seeds));
    }

    private static Check simulated(Check check) {
        return () -> {
            Network.get().clear();
            Simulator.get().run(1, () -> {
                check.run();
                return true;
            });
        };
    }

    private static SimulatedProcess process(int host, Duration skew) throws IOException {
        return new SimulatedProcess(
                new Machine("host" + host, InetAddress.getByName("10.0.0." + host), skew), "process");
    }

    private static <T> T in(SimulatedProcess process, Callable<T> task) {
        return process.submit("main", task).join();
    }

    private static void waitsAreVirtual() throws Exception {
        long start = System.nanoTime();
        Thread.sleep(HOUR_MILLIS);
        new CompletableFuture<>().completeOnTimeout(true, 1, TimeUnit.HOURS).join();
        try (EventLoop loop = new EventLoop("loop")) {
            CompletableFuture<Boolean> due = new CompletableFuture<>();
            loop.schedule(Duration.ofHours(1), () -> due.complete(true));
            due.join();
        }
        List<String> notified = new ArrayList<>();
        Thread notifier = new Thread(() -> {
            new CompletableFuture<>().completeOnTimeout(true, 1, TimeUnit.HOURS).join();
            synchronized (notified) {
                notified.add(Thread.currentThread().getName());
                notified.notifyAll();
            }
        });
        notifier.start();
        synchronized (notified) {
            while (notified.isEmpty()) {
                notified.wait(2 * HOUR_MILLIS);
            }
        }
        notifier.join();
        assertThat(notified).containsExactly(notifier.getName());
        assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start)).isCloseTo(4 * HOUR_MILLIS, within(100L));
    }

    private static void wallClocksDiffer() throws Exception {
        SimulatedProcess ahead = process(1, Duration.ofMinutes(5));
        assertThat(in(ahead, System::currentTimeMillis) - System.currentTimeMillis())
                .isCloseTo(300_000, within(10L));
    }

    private static void freeze() throws Exception {
        AtomicInteger ticks = new AtomicInteger();
        SimulatedProcess process = process(1, Duration.ZERO);
        in(process, () -> new EventLoop("loop").every(Duration.ofSeconds(1), ticks::incrementAndGet));
        Thread.sleep(3_500);
        process.freeze();
        Thread.sleep(HOUR_MILLIS);
        assertThat(ticks).hasValue(3);
        process.thaw();
        Thread.sleep(1_500);
        assertThat(ticks).hasValue(5);
    }

    private static void kill() throws Exception {
        Path directory = Files.createTempDirectory("lock");
        List<FolderLock> released = new ArrayList<>();
        SimulatedProcess process = process(1, Duration.ZERO);
        CompletableFuture<Boolean> main = process.submit("main", () -> {
            FolderLock lock = FolderLock.take(directory);
            try {
                Thread.sleep(2_000);
                return true;
            } finally {
                released.add(lock);
            }
        });
        Thread.sleep(1_000);
        assertThat(FolderLock.take(directory)).isNull();
        process.kill();
        Thread.sleep(HOUR_MILLIS);
        assertThat(main).isCompletedExceptionally();
        assertThat(released).isEmpty();
        assertThat(FolderLock.take(directory)).isNotNull();
    }

    private static void network() throws Exception {
        SimulatedProcess server = process(1, Duration.ZERO);
        SimulatedProcess client = process(2, Duration.ZERO);
        ServerSocketChannel port = in(server, () -> ServerSocketChannel.open().bind(new InetSocketAddress(9876)));
        SocketChannel connection = connect(client);
        assertThat(connection.finishConnect()).isTrue();
        SocketChannel accepted = port.accept();
        assertThat(((InetSocketAddress) accepted.getRemoteAddress()).getAddress())
                .isEqualTo(client.machine().address());

        ByteBuffer received = ByteBuffer.allocate(8);
        Network.get().cut(server.machine(), client.machine());
        for (byte value = 1; value <= 3; value++) {
            connection.write(ByteBuffer.wrap(new byte[] {value}));
        }
        Thread.sleep(60_000);
        assertThat(accepted.read(received)).isZero();
        Network.get().heal(server.machine());
        Thread.sleep(2_000);
        assertThat(accepted.read(received)).isEqualTo(3);
        assertThat(received.array()).startsWith(1, 2, 3);

        server.kill();
        Thread.sleep(10);
        assertThat(connection.read(received)).isEqualTo(-1);
        assertThatThrownBy(connect(client)::finishConnect).isInstanceOf(ConnectException.class);
    }

    private static SocketChannel connect(SimulatedProcess client) {
        return in(client, () -> {
            SocketChannel channel = SocketChannel.open();
            channel.configureBlocking(false);
            channel.connect(new InetSocketAddress("10.0.0.1", 9876));
            Thread.sleep(10);
            return channel;
        });
    }

    private static void preemption() {
        CompletableFuture<Boolean> other =
                new CompletableFuture<Boolean>().completeOnTimeout(true, 1, TimeUnit.SECONDS);
        long start = System.nanoTime();
        long elapsed = 0;
        while (!other.isDone()) {
            elapsed = System.nanoTime() - start;
        }
        assertThat(TimeUnit.NANOSECONDS.toMillis(elapsed)).isCloseTo(1_000, within(200L));
    }

    private static void seeds() {
        assertThat(orderOfThreads(1)).isEqualTo(orderOfThreads(1)).isNotEqualTo(orderOfThreads(2));

        Callable<Long> draw = () -> Library.DRAWN_AT_LOAD ^ Library.SHARED.nextLong();
        assertThat(Simulator.get().run(1, draw))
                .as("a static generator, in the run that loads it and in a later one")
                .isEqualTo(Simulator.get().run(1, draw))
                .isNotEqualTo(Simulator.get().run(2, draw));
    }

    private static final class Library {
        static final Random SHARED = new Random();
        static final long DRAWN_AT_LOAD = SHARED.nextLong();
    }

    private static List<Integer> orderOfThreads(long seed) {
        return Simulator.get().run(seed, () -> {
            List<Integer> order = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                int number = i;
                new Thread(() -> order.add(number)).start();
            }
            Thread.sleep(1);
            return order;
        });
    }
}
