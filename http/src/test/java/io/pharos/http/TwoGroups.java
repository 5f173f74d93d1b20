package io.pharos.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.pharos.admin.PharosAdmin;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.testcluster.BrokerNode;
import io.pharos.testcluster.SkippingClock;
import io.pharos.testcluster.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The broker groups a and b, which serve the API with the memory of the default heap. */
final class TwoGroups implements AutoCloseable {
    /** A skip of the clock would otherwise close the idle connections, while the test's next request is on its way. */
    static final String NO_IDLE_CLOSE = "serverChannelMaxIdleTimeSeconds=86400";

    final SkippingClock clock = new SkippingClock();
    final MemoryBudget memoryOfA = new MemoryBudget(256 << 20);
    final TestCluster cluster;
    final PharosAdmin admin;
    final ApiClient a;
    ApiClient b;

    TwoGroups(Path directory) throws IOException {
        cluster = TestCluster.local(directory)
                .brokerClock(clock)
                .brokerSettings(NO_IDLE_CLOSE, "enablePropertyFilter=true", "mappedFileSizeCommitLog=" + (32 << 20))
                .master("a")
                .master("b")
                .start();
        HttpPort.open(node("a").server().core(), new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), memoryOfA);
        a = ApiClient.of(node("a"));
        b = ApiClient.open(node("b"));
        admin = PharosAdmin.connect(cluster.namesrvAddr());
    }

    BrokerNode node(String group) {
        return cluster.broker(group + "-1");
    }

    Command call(String group, Request request) {
        BrokerNode node = node(group);
        return node.server()
                .core()
                .cluster()
                .call(node.address(), request, Duration.ofMinutes(1))
                .join();
    }

    /** Creates a topic that only b has. */
    void topicOnB(String name) {
        TopicConfig topic = new TopicConfig(name, 1, 1, 6, 0, false, "SINGLE_TAG", Map.of());
        assertThat(call("b", new CreateTopic(topic, "TBW102", null)).code()).isZero();
        await().until(() ->
                node("a").server().core().cluster().route(name).join().isPresent());
    }

    void startB() throws Exception {
        node("b").start();
        node("b").awaitRegistered();
        b = ApiClient.open(node("b"));
    }

    static List<String> field(String name, List<JsonNode> messages) {
        return messages.stream().map(message -> message.required(name).asText()).toList();
    }

    /** The guide's first block of code in a language. */
    static String example(String language) throws IOException {
        return Files.readString(Path.of("../docs/applications/http.md"))
                .split("```" + language + "\n", -1)[1]
                .split("```", -1)[0];
    }

    @Override
    public void close() {
        admin.close();
        cluster.close();
    }
}
