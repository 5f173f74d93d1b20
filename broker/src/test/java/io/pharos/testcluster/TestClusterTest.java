package io.pharos.testcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.base.Clock;
import io.pharos.testcluster.BrokerGroup.Roles;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestClusterTest {
    @TempDir
    Path directory;

    @Test
    void startsEachKindOfGroup() throws Exception {
        try (TestCluster cluster = TestCluster.local(directory)
                .secured()
                .masterWithSlaves("a", 1)
                .elected("b", 2)
                .start()) {
            BrokerNode late = cluster.addGroup("c", Roles.FIXED, 1).start().replica(1);

            assertThat(cluster.brokers().stream().filter(BrokerNode::isMaster))
                    .containsExactly(
                            cluster.group("a").replica(1), cluster.group("b").awaitHealthy(), late);
            assertThat(cluster.broker("b-2").probe().replicaId()).isEqualTo(2);
            assertThat(late.probe().registeredWith()).isEqualTo(cluster.nameServerAddresses());
        }
    }

    @Test
    void overridesLastForOneRunAndTheAddressStays() throws Exception {
        try (TestCluster cluster = TestCluster.local(directory).master("a").start()) {
            BrokerNode node = cluster.broker("a-1");
            String address = node.server().address();

            assertThat(node.restart("maxMessageSize=5000").address()).isEqualTo(address);
            assertThat(node.settings()).containsEntry("maxMessageSize", "5000");
            node.restart();
            assertThat(node.settings()).doesNotContainKey("maxMessageSize");
        }
    }

    @Test
    void failedStartNamesTheGroupAndTheCause() {
        assertThatThrownBy(TestCluster.local(directory).master("a", "maxMessageSize=large")::start)
                .hasMessageContainingAll("group a did not start", "maxMessageSize");
    }

    @Test
    void anotherBackendGetsDefaultPortsAndNoTestSettings() {
        AtomicInteger hosts = new AtomicInteger();
        TestCluster cluster = TestCluster.on(
                        name -> new UnusedHost("10.0.0." + hosts.incrementAndGet(), directory.resolve(name)))
                .regions("east", "west")
                .peers()
                .elected("a", 1)
                .build();

        assertThat(cluster.nameServer(2).settings())
                .containsEntry("peers", "10.0.0.1:9876")
                .containsEntry("controllerDLegerPeers", "n1-10.0.0.2:9878");
        assertThat(cluster.broker("a-west-1").settings())
                .containsEntry("namesrvAddr", "10.0.0.1:9876;10.0.0.2:9876")
                .containsEntry("controllerAddr", "10.0.0.2:9878")
                .containsEntry("listenPort", "10911")
                .containsEntry("haAllow", "10.0.0.3;10.0.0.4")
                .containsEntry("mirrorRegion", "west")
                .containsEntry("mirrorStandby", "true")
                .hasSize(11);
    }

    private record UnusedHost(String ip, Path directory) implements Host {
        @Override
        public int port(int defaultPort) {
            return defaultPort;
        }

        @Override
        public Clock clock() {
            return Clock.system();
        }

        @Override
        public <T extends AutoCloseable> T start(Callable<T> server) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void stop(AutoCloseable server) {
            throw new UnsupportedOperationException();
        }
    }
}
