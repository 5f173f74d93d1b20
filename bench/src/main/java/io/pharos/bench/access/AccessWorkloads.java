package io.pharos.bench.access;

import io.pharos.bench.load.BlockingConnection;
import io.pharos.bench.load.Generator;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.WarmUp;
import io.pharos.bench.subject.Broker;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.SignedRequest;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.internal.access.Acl;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.PutAcl;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.access.UserRequest;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.protocol.route.TopicConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;

/** Sends to one broker, with access control. */
public final class AccessWorkloads implements AutoCloseable {
    private static final Credential ROOT = new Credential("root", "root-secret");

    /** Apache RocketMQ's keys, which both systems get. */
    public static final Map<String, String> SECURED = Map.of(
            "authenticationEnabled", "true",
            "authorizationEnabled", "true",
            "authenticationMetadataProvider",
                    "org.apache.rocketmq.auth.authentication.provider.LocalAuthenticationMetadataProvider",
            "authorizationMetadataProvider",
                    "org.apache.rocketmq.auth.authorization.provider.LocalAuthorizationMetadataProvider",
            "initAuthenticationUser", "{\"username\":\"root\",\"password\":\"root-secret\"}",
            "innerClientAuthenticationCredentials", "{\"accessKey\":\"servers\",\"secretKey\":\"servers-secret\"}");

    private static final String TOPIC = "Orders";
    private static final String FLOODED = "Clicks";
    private static final int CONNECTIONS = 16;
    private static final int IN_FLIGHT = 8;
    private static final int ENTRIES_PER_USER = 10;
    private static final int OTHER_TEAM_RATE = 1_000;

    private final Broker broker;
    private final BlockingConnection admin;
    private final List<Credential> users = new ArrayList<>();

    /** One team's accepted sends per second, and the other team's latency during that time. */
    record Neighbors(double acceptedPerSecond, double otherP99Millis) {}

    public AccessWorkloads(Broker broker) throws IOException {
        this.broker = broker;
        admin = new BlockingConnection(broker.port());
        for (String topic : List.of(TOPIC, FLOODED)) {
            TopicConfig config =
                    new TopicConfig(topic, SignedSends.QUEUES, SignedSends.QUEUES, 6, 0, false, "SINGLE_TAG", Map.of());
            admin.callChecked(new SignedRequest(new CreateTopic(config, "TBW102", null), ROOT));
        }
    }

    /** Creates users until there are {@code count}. Each has ten entries, of which two allow the benchmark's topics. */
    void addUsersUpTo(int count) throws IOException {
        List<Credential> added = IntStream.range(users.size(), count)
                .mapToObj(number -> new Credential("user-" + number, secretOf("user-" + number)))
                .toList();
        admin.sendAll(added.size(), i -> {
            String name = added.get(i).accessKey();
            return new SignedRequest(
                    UserRequest.of(UserRequest.Kind.CREATE, new UserInfo(name, secretOf(name), false, true)), ROOT);
        });
        admin.sendAll(
                added.size(),
                i -> new SignedRequest(new PutAcl(false, aclOf(added.get(i).accessKey())), ROOT));
        users.addAll(added);
    }

    private static String secretOf(String user) {
        return user + "-secret";
    }

    private static Acl aclOf(String user) {
        List<AclEntry> entries = new ArrayList<>(List.of(
                AclEntry.allow("Topic:" + TOPIC, AclAction.PUB), AclEntry.allow("Topic:" + FLOODED, AclAction.PUB)));
        while (entries.size() < ENTRIES_PER_USER) {
            int number = entries.size();
            entries.add(AclEntry.allow(
                    "Topic:" + user + "-" + number + (number % 2 == 0 ? "*" : ""), AclAction.PUB, AclAction.SUB));
        }
        return new Acl(user, entries);
    }

    /** All users send in turn. */
    void send(String workload, Runner runner, WarmUp warmUp) throws IOException {
        SignedSends sends = new SignedSends(TOPIC, users);
        try (Generator generator = new Generator(broker.port(), CONNECTIONS)) {
            runner.measure(workload, broker, warmUp, turn -> {
                long before = sends.stored();
                Broker.Cost cost = broker.measure(() -> generator.keepInFlight(IN_FLIGHT, turn.time(), sends));
                return cost.run().figures("message", sends.stored() - before, cost.spent());
            });
        }
    }

    /** One team offers a multiple of its quota, or nothing, while another sends at a steady rate. */
    Neighbors neighbors(int quota, int offered, Duration warmUp, Duration time) throws IOException {
        Credential team = users.get(0);
        admin.callChecked(new SignedRequest(
                new SetQuota(new Quota(QuotaSubject.user(team.accessKey()), Map.of(Limit.MESSAGES_IN, (long) quota))),
                ROOT));
        SignedSends flood = new SignedSends(FLOODED, List.of(team));
        SignedSends steady = new SignedSends(TOPIC, List.of(users.get(1)));
        try (Generator flooding = new Generator(broker.port(), CONNECTIONS);
                Generator other = new Generator(broker.port(), 1)) {
            FutureTask<Generator.Run> load = new FutureTask<>(
                    () -> flooding.atRate(offered, warmUp.plus(time).plusSeconds(1), flood));
            if (offered > 0) {
                new Thread(load, "flood").start();
            }
            other.atRate(OTHER_TEAM_RATE, warmUp, steady);
            long before = flood.stored();
            Generator.Run run = other.atRate(OTHER_TEAM_RATE, time, steady);
            double accepted = (flood.stored() - before) * 1e9 / run.elapsedNanos();
            if (offered > 0) {
                load.get();
            }
            return new Neighbors(accepted, run.latency().getValueAtPercentile(99) / 1e6);
        } catch (ExecutionException | InterruptedException failure) {
            throw new IOException("the flood failed", failure);
        }
    }

    @Override
    public void close() throws IOException {
        admin.close();
    }
}
