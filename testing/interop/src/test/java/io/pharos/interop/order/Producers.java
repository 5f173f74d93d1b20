package io.pharos.interop.order;

import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.interop.agent.LaggingBodies;
import io.pharos.interop.peer.ApplicationHost;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.PopPeers;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Starts instances of producers. An instance serves all topics of its kind. Not thread-safe, but the instances are. */
final class Producers implements AutoCloseable {
    /** When each remoting instance refreshes its routes, as a part of the period. */
    private static final List<Double> PHASES = List.of(0.0, 0.4, 0.8, 0.2, 0.6);

    private static final Set<Integer> HTTP_RETRIED = Set.of(429, 503);
    private static final int HTTP_ATTEMPTS = 30;

    private final Lab lab;
    private final Servers servers;
    private final Timing timing;
    private final ApplicationHost remoting;
    private final ApplicationHost grpc;
    private final List<Proxy> proxies = new ArrayList<>();
    private final Map<String, Instance> instances = new HashMap<>();
    private final List<PharosClient> clients = new ArrayList<>();

    interface Instance {
        /** Sends {@link LaggingBodies} one by one, and returns those that have failed. */
        List<String> send(String topic, List<String> bodies);
    }

    private interface Send {
        void run(String topic, String body) throws IOException, InterruptedException;
    }

    private record Proxy(String grpcEndpoint, String remotingAddress) {}

    Producers(Lab lab, Servers servers, Timing timing, ApplicationHost remoting) throws IOException {
        this.lab = lab;
        this.servers = servers;
        this.timing = timing;
        this.remoting = remoting;
        grpc = ApplicationHost.grpc(lab, "GrpcInstancesAgent", servers.grpcEndpoint(), words -> {});
    }

    List<Instance> of(Workload workload) throws IOException {
        List<Instance> all = new ArrayList<>();
        for (int index = 0; index < workload.instances(); index++) {
            String name = workload.kind() + "-" + index;
            if (!instances.containsKey(name)) {
                instances.put(name, start(workload.kind(), name, index));
            }
            all.add(instances.get(name));
        }
        return all;
    }

    private Instance start(Workload.Kind kind, String name, int index) throws IOException {
        return switch (kind) {
            case REMOTING -> startRemoting(name, servers.nameServerAddresses(), index);
            case PROXY_REMOTING -> startRemoting(name, proxy(0).remotingAddress(), index);
            case PROXY_GRPC -> startGrpc(name, proxy(0).grpcEndpoint());
            case TWO_PROXIES_GRPC -> startGrpc(name, proxy(index % 2).grpcEndpoint());
            case GRPC -> startGrpc(name, servers.grpcEndpoint());
            case HTTP -> startHttp();
            case PHAROS_CLIENT -> startPharosClient();
            case GRPC_AND_HTTP -> start(index % 2 == 0 ? Workload.Kind.GRPC : Workload.Kind.HTTP, name, index);
        };
    }

    /** A proxy refreshes a route at the first send after its period, so different periods give different moments. */
    private Proxy proxy(int index) throws IOException {
        while (proxies.size() <= index) {
            int port = TestPorts.reserve();
            long seconds = timing.routeRefresh().toSeconds() * 2 / 3 + proxies.size();
            String members = "\"topicRouteServiceCacheRefreshSeconds\": " + seconds + ",";
            String endpoint = new PopPeers(lab).proxy(servers.nameServerAddresses(), members, port);
            proxies.add(new Proxy(endpoint, "127.0.0.1:" + port));
        }
        return proxies.get(index);
    }

    private Instance startRemoting(String name, String addresses, int index) {
        long period = timing.routeRefresh().toMillis();
        long now = System.currentTimeMillis();
        LockSupport.parkUntil(now + Math.floorMod(Math.round(PHASES.get(index) * period) - now, period));
        remoting.run("producer", name, addresses, period);
        return inAgent(remoting, name);
    }

    private Instance startGrpc(String name, String endpoint) {
        grpc.run("producer", name, endpoint);
        return inAgent(grpc, name);
    }

    private static Instance inAgent(ApplicationHost host, String name) {
        return (topic, bodies) -> {
            String failed = host.run(Stream.concat(Stream.of("send", name, topic), bodies.stream())
                    .toArray());
            return failed.isEmpty() ? List.of() : List.of(failed.split(" ", -1));
        };
    }

    private Instance startPharosClient() {
        PharosClient client = PharosClient.builder(servers.nameServerAddresses())
                .routePollInterval(timing.routeRefresh().dividedBy(3))
                .connect();
        clients.add(client);
        Producer producer = client.producer().sendTimeout(Duration.ofMinutes(1)).start();
        return inThisJvm(
                (topic, body) -> producer.send(Message.of(topic, body).withOrderingKey(LaggingBodies.keyOf(body))));
    }

    private Instance startHttp() {
        HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        return inThisJvm((topic, body) -> post(
                client,
                HttpRequest.newBuilder(
                                URI.create("http://" + servers.httpEndpoint() + "/v1/topics/" + topic + "/messages"))
                        .header("Pharos-Key", LaggingBodies.keyOf(body))
                        .timeout(Duration.ofMinutes(1))
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build()));
    }

    /** Repeats a request as the programs in the HTTP guide do. */
    private static void post(HttpClient client, HttpRequest request) throws IOException, InterruptedException {
        for (int attempt = 0; attempt < HTTP_ATTEMPTS; attempt++) {
            try {
                HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
                if (response.statusCode() == 200) {
                    return;
                }
                if (!HTTP_RETRIED.contains(response.statusCode())) {
                    throw new IllegalStateException(response.body());
                }
                System.out.printf("request repeated uri=[%s] reason=[%s]%n", request.uri(), response.body());
            } catch (IOException failure) {
                System.out.printf("request repeated uri=[%s] reason=[%s]%n", request.uri(), failure);
            }
            Thread.sleep(1_000);
        }
        throw new IOException("the cluster is unavailable");
    }

    private static Instance inThisJvm(Send send) {
        return (topic, bodies) ->
                bodies.stream().filter(body -> !trySend(send, topic, body)).toList();
    }

    private static boolean trySend(Send send, String topic, String body) {
        try {
            send.run(topic, body);
            return true;
        } catch (IOException | RuntimeException failure) {
            System.out.printf("send failed topic=[%s] body=[%s] reason=[%s]%n", topic, body, failure);
            return false;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() {
        clients.forEach(PharosClient::close);
    }
}
