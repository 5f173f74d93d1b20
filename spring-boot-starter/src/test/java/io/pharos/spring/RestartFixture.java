package io.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.PharosAdmin;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.base.Clock;
import io.pharos.testcluster.TestCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** An operator, and an application that starts with declarations. They use the shared servers until a test starts its own. */
abstract class RestartFixture extends StarterFixture {
    @TempDir
    Path directory;

    private TestCluster cluster;
    private String address = PHAROS.nameServer();

    AdminClient operator;
    PharosAdmin admin;

    RestartFixture() {
        connect();
    }

    private void connect() {
        operator = new AdminClient(new AdminConfig(List.of(address), TIMEOUT, null, null), Clock.system());
        admin = PharosAdmin.builder(address).requestTimeout(TIMEOUT).connect();
    }

    @AfterEach
    void stopAll() {
        admin.close();
        operator.close();
        if (cluster != null) {
            cluster.close();
        }
    }

    void startOwnCluster(String... names) throws Exception {
        stopAll();
        cluster = TestCluster.local(directory).start();
        cluster.start(Stream.of(names).map(cluster::addBroker).toList());
        address = cluster.namesrvAddr();
        connect();
    }

    /** Starts a stopped broker, or adds a new one. */
    void startBroker(String name) throws Exception {
        cluster.brokerOrNew(name).start();
        await().ignoreExceptions().until(() -> !broker(name).topics().isEmpty());
    }

    void stopBroker(String name) {
        cluster.broker(name).stop();
        await().until(() -> admin.brokers().stream()
                .anyMatch(health ->
                        health.name().equals(name) && health.sendProblem().isPresent()));
    }

    BrokerClient broker(String name) {
        return Survey.one(operator, name);
    }

    static void succeeds(List<Outcome> outcomes) {
        assertThat(outcomes).isNotEmpty().allMatch(Outcome::ok);
    }

    ApplicationContextRunner declaring(Object... declarations) {
        ApplicationContextRunner runner = application.withPropertyValues("pharos.name-server=" + address);
        for (Object declaration : declarations) {
            runner = declaration instanceof DeclaredGroup group
                    ? runner.withBean(group.name(), DeclaredGroup.class, () -> group)
                    : runner.withBean(DeclaredTopic.class, () -> (DeclaredTopic) declaration);
        }
        return runner;
    }

    void start(Object... declarations) {
        declaring(declarations).run(context -> assertThat(context).hasNotFailed());
    }
}
