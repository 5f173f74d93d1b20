package io.pharos.interop.order;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.app.InProcessCommand;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.TcpBalancer;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Name servers and single masters of Pharos or Apache RocketMQ, and the tools that change them. */
final class Servers implements AutoCloseable {
    private final Lab lab;
    private final boolean isPharos;
    private final Timing timing;
    private final MqAdmin mqAdmin;
    private final List<NameServer> nameServers = new ArrayList<>();
    private final Map<String, Broker> brokers = new ConcurrentSkipListMap<>();
    private final List<Integer> grpcPorts = new CopyOnWriteArrayList<>();
    private final List<Integer> httpPorts = new CopyOnWriteArrayList<>();
    private final TcpBalancer grpc = new TcpBalancer(() -> List.copyOf(grpcPorts));
    private final TcpBalancer http = new TcpBalancer(() -> List.copyOf(httpPorts));

    Servers(Lab lab, boolean isPharos, int nameServerCount, Timing timing) throws IOException {
        this.lab = lab;
        this.isPharos = isPharos;
        this.timing = timing;
        for (int i = 0; i < nameServerCount; i++) {
            nameServers.add(lab.nameServer(isPharos ? NameServer.Kind.PHAROS : NameServer.Kind.STOCK));
        }
        mqAdmin = lab.mqAdmin();
    }

    boolean isPharos() {
        return isPharos;
    }

    String nameServerAddresses() {
        return nameServers.stream().map(NameServer::address).collect(Collectors.joining(";"));
    }

    NameServer firstNameServer() {
        return nameServers.get(0);
    }

    String grpcEndpoint() {
        return grpc.address();
    }

    String httpEndpoint() {
        return http.address();
    }

    List<Broker> brokers() {
        return List.copyOf(brokers.values());
    }

    /** Starts brokers, and waits until they have registered. The load balancers forward to all but {@code a}. */
    void startBrokers(String... names) {
        for (String name : names) {
            BrokerSpec spec = BrokerSpec.master(name, nameServerAddresses());
            brokers.put(name, lab.broker(isPharos ? asPharos(spec) : spec));
        }
        Stream.of(names).map(brokers::get).forEach(this::awaitRegistered);
    }

    private BrokerSpec asPharos(BrokerSpec spec) {
        int grpcPort = TestPorts.reserve();
        int httpPort = TestPorts.reserve();
        if (!spec.name().equals("a")) {
            grpcPorts.add(grpcPort);
            httpPorts.add(httpPort);
        }
        return spec.as(Broker.Kind.PHAROS)
                .with(
                        "permissionGraceSeconds",
                        Long.toString(timing.routeGrace().toSeconds()))
                .with("grpcRouteMode", "PROXY")
                .with("grpcServerPort", Integer.toString(grpcPort))
                .with("httpServerPort", Integer.toString(httpPort));
    }

    private void awaitRegistered(Broker broker) {
        broker.awaitRegistered(nameServers.toArray(NameServer[]::new));
    }

    void stop(String broker) {
        brokers.remove(broker).child().terminate();
    }

    void restart(Broker broker) {
        broker.child().terminate();
        broker.restart();
        awaitRegistered(broker);
    }

    void mqAdmin(String line) {
        MqAdmin.Outcome outcome = mqAdmin.run(nameServerAddresses(), line.split(" ", -1));
        assertThat(outcome.out()).as("%s: %s", line, outcome).containsAnyOf("success", " OK");
    }

    /** Runs a command of Pharos, which must succeed, and returns its output. */
    String pharos(String line, String... lastWords) {
        String[] words = (line + " -n " + nameServerAddresses()).split(" ", -1);
        InProcessCommand command = InProcessCommand.run(
                Stream.concat(Stream.of(words), Stream.of(lastWords)).toArray(String[]::new));
        System.out.printf("$ pharos %s%n%s", line, command.output());
        assertThat(command.exitCode()).as(command.output()).isZero();
        return command.output();
    }

    /** Runs {@code pharos restart}. Its shell command creates a file for each server, and waits until this JVM has deleted it. */
    String pharosRestart() {
        Path requests = lab.home("restart-requests");
        String script = "f='%s'/$PHAROS_PORT; touch \"$f\"; while [ -e \"$f\" ] && kill -0 $PPID; do sleep 0.2; done"
                .formatted(requests);
        CompletableFuture<String> output = CompletableFuture.supplyAsync(
                () -> pharos("restart --wait 3m", "--exec", script), task -> new Thread(task).start());
        await().atMost(Duration.ofMinutes(15)).until(() -> {
            restartRequested(requests);
            return output.isDone();
        });
        return output.join();
    }

    private void restartRequested(Path requests) throws IOException {
        for (NameServer server : nameServers) {
            Path request = requests.resolve(Integer.toString(server.port()));
            if (Files.exists(request)) {
                server.child().terminate();
                server.restart();
                Files.delete(request);
            }
        }
        for (Broker broker : brokers()) {
            Path request = requests.resolve(Integer.toString(broker.port()));
            if (Files.exists(request)) {
                restart(broker);
                Files.delete(request);
            }
        }
    }

    @Override
    public void close() throws IOException {
        grpc.close();
        http.close();
    }
}
