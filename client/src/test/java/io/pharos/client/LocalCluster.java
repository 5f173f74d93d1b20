package io.pharos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.broker.Broker;
import io.pharos.nameserver.NameServer;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.namesrv.DeleteTopic;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.testcluster.RawClient;
import io.pharos.testcluster.Settings;
import io.pharos.testcluster.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** Topics, offsets and clients on a name server and one broker. */
final class LocalCluster implements AutoCloseable {
    final NameServer nameServer;
    Broker broker;
    private final TestCluster servers;
    private final RawClient raw = new RawClient();

    LocalCluster(Path directory, Map<String, String> sharedSettings) throws Exception {
        servers = TestCluster.local(directory)
                .nameServerSettings(Settings.of(sharedSettings))
                .brokerSettings(Settings.of(sharedSettings))
                .start();
        nameServer = servers.nameServer(1).server();
        servers.addBroker(
                "broker",
                "brokerName=a",
                "mappedFileSizeCommitLog=16777216",
                "mappedFileSizeConsumeQueue=60000",
                "maxMessageSize=100000");
        startBroker(Map.of());
    }

    /** Starts the broker at its address, with some settings changed. */
    void startBroker(Map<String, String> changes) throws Exception {
        broker = servers.broker("broker").launch(Settings.of(changes));
    }

    ClientBuilder client() {
        return PharosClient.builder(nameServer.address()).requestTimeout(Duration.ofSeconds(20));
    }

    Command call(Request request) {
        return raw.call(broker.address(), request).join();
    }

    String topic(String name, int queues) {
        assertThat(call(new CreateTopic(
                                new TopicConfig(name, queues, queues, 6, 0, false, "SINGLE_TAG", Map.of()),
                                "TBW102",
                                null))
                        .code())
                .isZero();
        await().pollInterval(Duration.ofMillis(10))
                .until(() -> raw.call(nameServer.address(), new GetRouteInfo(name, true, false, null))
                                .join()
                                .code()
                        == 0);
        return name;
    }

    void deleteTopic(String name) {
        assertThat(call(new DeleteTopicInBroker(name)).code()).isZero();
        assertThat(raw.call(nameServer.address(), new DeleteTopic(name, null))
                        .join()
                        .code())
                .isZero();
    }

    /** The group's offset in queue 0; -1 for none. */
    long offset(String group, String topic) {
        Command response = call(new QueryConsumerOffset(group, topic, 0, false));
        return response.code() == 0
                ? QueryConsumerOffset.Answer.from(response.ext()).offset()
                : -1;
    }

    @Override
    public void close() {
        raw.close();
        servers.close();
    }
}
