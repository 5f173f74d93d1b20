package io.pharos.bench.pop;

import com.google.common.io.Closer;
import io.pharos.bench.access.AccessWorkloads;
import io.pharos.bench.load.BlockingConnection;
import io.pharos.bench.process.Machine;
import io.pharos.bench.process.Processes;
import io.pharos.bench.subject.Broker;
import io.pharos.bench.subject.Server;
import io.pharos.bench.subject.Subject;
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
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The processes with which one system serves gRPC, and the topic and user of {@link GrpcWorkload}. */
final class GrpcCluster implements Subject, Closeable {
    private static final Credential ROOT = new Credential("root", "root-secret");
    private static final int QUEUES = 8;

    private final Closer processes = Closer.create();
    private final List<Long> serverPids = new ArrayList<>();
    private final Server.Kind kind;
    private final int grpcPort;
    private final Server nameServer;

    /** Authentication and authorization are on. {@code root} is that of the checkout. */
    GrpcCluster(Server.Kind kind, Path root, Function<List<String>, Server.Launcher> launchers) throws IOException {
        this.kind = kind;
        grpcPort = Machine.freePort();
        nameServer = Server.start(kind, launchers.apply(List.of("-Xmx256m")));
        processes.register(nameServer::close);
        try {
            provision(startBroker(root, launchers.apply(Server.COMPARED_HEAP)));
        } catch (IOException | RuntimeException failure) {
            close();
            throw failure;
        }
    }

    /** Returns its remoting port. */
    private int startBroker(Path root, Server.Launcher launcher) throws IOException {
        int port = Machine.freePort();
        if (kind == Server.Kind.PHAROS) {
            Map<String, String> settings = new HashMap<>(AccessWorkloads.SECURED);
            settings.put("namesrvAddr", "127.0.0.1:" + nameServer.port());
            settings.put("grpcServerPort", Integer.toString(grpcPort));
            Broker broker = Broker.start(kind, launcher, false, settings);
            processes.register(broker);
            serverPids.add(broker.server().pid());
            port = broker.port();
        } else {
            ApacheProxy proxy = new ApacheProxy(
                    new ApacheProxy.Plan(root, ApacheProxy.Mode.LOCAL, nameServer.port(), grpcPort, port, true),
                    launcher.jvmOptions());
            processes.register(proxy::close);
            serverPids.add(proxy.pid());
        }
        return port;
    }

    private static void provision(int brokerPort) throws IOException {
        TopicConfig topic = new TopicConfig(GrpcWorkload.TOPIC, QUEUES, QUEUES, 6, 0, false, "SINGLE_TAG", Map.of());
        List<Request> requests = new ArrayList<>(
                List.of(new CreateTopic(topic, "TBW102", null), new CreateGroup(GroupConfig.of(GrpcWorkload.GROUP))));
        GrpcHeaders.User user = GrpcWorkload.USER;
        List<AclEntry> entries = List.of(
                AclEntry.allow("Topic:" + GrpcWorkload.TOPIC, AclAction.PUB, AclAction.SUB),
                AclEntry.allow("Group:" + GrpcWorkload.GROUP, AclAction.SUB));
        requests.add(UserRequest.of(UserRequest.Kind.CREATE, new UserInfo(user.name(), user.secret(), false, true)));
        requests.add(new PutAcl(false, new Acl(user.name(), entries)));
        try (BlockingConnection admin = new BlockingConnection(brokerPort)) {
            for (Request request : requests) {
                admin.callChecked(new SignedRequest(request, ROOT));
            }
        }
    }

    @Override
    public String label() {
        return kind.label();
    }

    Server.Kind kind() {
        return kind;
    }

    int grpcPort() {
        return grpcPort;
    }

    /** The broker and the proxy, without the name server. */
    List<Long> serverPids() {
        return serverPids;
    }

    /** Suspends all processes, and waits until the disk has what they wrote. */
    @Override
    public void suspend() throws IOException {
        nameServer.freeze(true);
        signal("-STOP");
        nameServer.settle();
    }

    @Override
    public void resume() throws IOException {
        signal("-CONT");
        nameServer.freeze(false);
    }

    private void signal(String signal) throws IOException {
        for (long pid : serverPids) {
            Processes.run("kill", signal, Long.toString(pid));
        }
    }

    @Override
    public void close() throws IOException {
        processes.close();
    }
}
