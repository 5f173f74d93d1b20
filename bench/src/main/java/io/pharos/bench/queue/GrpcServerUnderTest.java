package io.pharos.bench.queue;

import io.pharos.admin.PharosAdmin;
import io.pharos.bench.client.ProduceLoad;
import io.pharos.bench.process.LoadProcess;
import io.pharos.bench.process.Machine;
import io.pharos.bench.process.Processes;
import io.pharos.bench.subject.PharosSystem;
import io.pharos.bench.subject.Subject;
import io.pharos.client.consumer.PopConsumer;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A server with backlogs for gRPC consumers. Each backlog has a topic and a group of the same name. */
interface GrpcServerUnderTest extends Subject, Closeable {
    int port();

    List<Long> pids();

    /** Provides numbered messages of 1 KiB. */
    void fill(String name, int messages) throws IOException;

    /** How many messages the server still counts as undelivered or unacknowledged. */
    long backlog(String name);

    /** A build of Pharos. */
    record Pharos(String label, int port, PharosSystem system) implements GrpcServerUnderTest {
        static Pharos start(String label, Path launcher) throws IOException {
            int port = Machine.freePort();
            return new Pharos(
                    label,
                    port,
                    new PharosSystem(
                            launcher, Map.of("grpcServerPort", Integer.toString(port), "brokerIP1", "127.0.0.1")));
        }

        @Override
        public List<Long> pids() {
            return system.serverPids();
        }

        @Override
        public void fill(String name, int messages) throws IOException {
            system.createTopic(name);
            // The first pop sets the group's offsets. A gRPC consumer would start at the end of the backlog.
            try (PopConsumer first =
                    system.client().consumer(name).subscribe(name).startPopping()) {
                var unused = first.receive(1, PharosQueue.INVISIBLE, Duration.ZERO);
            }
            ProduceLoad.LARGE.run(system, List.of(name), messages);
            // Keeps the writeback of the backlog out of the measurement.
            Processes.run("sync");
        }

        @Override
        public long backlog(String name) {
            try (PharosAdmin admin = PharosAdmin.connect(system.address())) {
                return admin.groups().describe(name).lag().orElseThrow();
            }
        }

        @Override
        public void close() throws IOException {
            system.close();
        }
    }

    /** {@link CannedGrpcServer}, with the heap and collector of a broker. */
    record Canned(String label, int port, List<Long> pids, LoadProcess process) implements GrpcServerUnderTest {
        static Canned start(String classPath) throws IOException {
            int port = Machine.freePort();
            LoadProcess process = new LoadProcess(Processes.java(
                    List.of(
                            "-Xms256m",
                            "-Xmx256m",
                            "-XX:+UseSerialGC",
                            "-Dio.netty.leakDetection.level=disabled",
                            "-Dcom.google.protobuf.use_unsafe_pre22_gencode=true"),
                    classPath,
                    CannedGrpcServer.NAME,
                    Integer.toString(port)));
            return new Canned("Canned", port, List.of(process.pid()), process);
        }

        @Override
        public void fill(String name, int messages) {
            String unused = process.call(name + " " + messages);
        }

        @Override
        public long backlog(String name) {
            return Long.parseLong(process.call(name));
        }

        @Override
        public void close() {
            process.close();
        }
    }
}
