package io.pharos.bench;

import com.google.common.io.Closer;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.SignedRequest;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.access.Acl;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.PutAcl;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.access.UserRequest;
import io.pharos.protocol.route.TopicConfig;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The processes with which one system serves gRPC, and the topic and user of {@link GrpcWorkload}. */
final class GrpcCluster implements Closeable {
    private static final Credential ROOT = new Credential("root", "root-secret");
    private static final int QUEUES = 8;

    private final Closer processes = Closer.create();
    private final List<Long> serverPids = new ArrayList<>();
    private final int grpcPort;
    private final Server nameServer;

    /** {@code secured} turns authentication and authorization on. */
    GrpcCluster(Server.Kind kind, PopBenchmark.Setup setup, boolean secured) throws IOException {
        grpcPort = Server.freePort();
        nameServer = Server.start(kind, setup.launcher(List.of("-Xmx256m")));
        processes.register(nameServer::close);
        try {
            provision(startBroker(kind, setup, secured), secured);
        } catch (IOException | RuntimeException failure) {
            close();
            throw failure;
        }
    }

    /** Returns its remoting port. */
    private int startBroker(Server.Kind kind, PopBenchmark.Setup setup, boolean secured) throws IOException {
        int port = Server.freePort();
        if (kind == Server.Kind.PHAROS || setup.proxyMode() == ApacheProxy.Mode.CLUSTER) {
            Map<String, String> settings = new HashMap<>(secured ? AccessWorkloads.SECURED : Map.of());
            settings.put("namesrvAddr", "127.0.0.1:" + nameServer.port());
            settings.put("grpcServerPort", Integer.toString(grpcPort));
            Broker broker = Broker.start(kind, setup.launcher(PopBenchmark.JVM_OPTIONS), false, settings);
            processes.register(broker::close);
            serverPids.add(broker.server().pid());
            port = broker.port();
        }
        if (kind == Server.Kind.ORIGINAL) {
            ApacheProxy proxy = new ApacheProxy(
                    new ApacheProxy.Plan(setup.root(), setup.proxyMode(), nameServer.port(), grpcPort, port, secured),
                    PopBenchmark.JVM_OPTIONS);
            processes.register(proxy::close);
            serverPids.add(proxy.pid());
        }
        return port;
    }

    private static void provision(int brokerPort, boolean secured) throws IOException {
        TopicConfig topic = new TopicConfig(GrpcWorkload.TOPIC, QUEUES, QUEUES, 6, 0, false, "SINGLE_TAG", Map.of());
        List<Request> requests = new ArrayList<>(
                List.of(new CreateTopic(topic, "TBW102", null), new CreateGroup(GroupConfig.of(GrpcWorkload.GROUP))));
        if (secured) {
            GrpcHeaders.User user = GrpcWorkload.USER;
            List<AclEntry> entries = List.of(
                    AclEntry.allow("Topic:" + GrpcWorkload.TOPIC, AclAction.PUB, AclAction.SUB),
                    AclEntry.allow("Group:" + GrpcWorkload.GROUP, AclAction.SUB));
            requests.add(
                    UserRequest.of(UserRequest.Kind.CREATE, new UserInfo(user.name(), user.secret(), false, true)));
            requests.add(new PutAcl(false, new Acl(user.name(), entries)));
        }
        try (BlockingConnection admin = new BlockingConnection(brokerPort)) {
            for (Request request : requests) {
                admin.callChecked(secured ? new SignedRequest(request, ROOT) : request);
            }
        }
    }

    int grpcPort() {
        return grpcPort;
    }

    /** The broker and the proxy, without the name server. */
    List<Long> serverPids() {
        return serverPids;
    }

    /** Suspends all processes, and waits until the disk has what they wrote. */
    void suspend() throws IOException {
        nameServer.freeze(true);
        signal("-STOP");
        nameServer.settle();
    }

    void resume() throws IOException {
        signal("-CONT");
        nameServer.freeze(false);
    }

    private void signal(String signal) throws IOException {
        for (long pid : serverPids) {
            Server.command("kill", signal, Long.toString(pid));
        }
    }

    @Override
    public void close() throws IOException {
        processes.close();
    }
}
