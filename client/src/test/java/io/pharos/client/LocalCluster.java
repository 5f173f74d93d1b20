package io.pharos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.broker.Broker;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.nameserver.NameServer;
import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import io.pharos.testkit.BusyMachine;
import io.pharos.testkit.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** A name server and a broker in this JVM. */
final class LocalCluster implements AutoCloseable {
    final NameServer nameServer;
    Broker broker;
    private final Map<String, String> brokerKeys;
    private final EventLoop timer = new EventLoop("test-timer");
    private final RemotingClient raw;

    LocalCluster(Path directory, Map<String, String> sharedSettings) throws Exception {
        Map<String, String> common = new HashMap<>(sharedSettings);
        common.putAll(Map.of("bindAddress", "127.0.0.1", "metricsPort", "-1"));
        Map<String, String> keys = new HashMap<>(common);
        keys.putAll(Map.of(
                "listenPort", "0", "dataDir", directory.resolve("nameserver").toString()));
        nameServer = NameServer.start(NameServerConfig.reader().flags(keys).build(), Clock.system());
        keys = new HashMap<>(common);
        keys.putAll(Map.of(
                "listenPort",
                Integer.toString(TestPorts.reserve()),
                "brokerName",
                "a",
                "namesrvAddr",
                nameServer.address(),
                "storePathRootDir",
                directory.resolve("broker").toString(),
                "mappedFileSizeCommitLog",
                "16777216",
                "mappedFileSizeConsumeQueue",
                "60000",
                "maxHashSlotNum",
                "1000",
                "maxIndexNum",
                "100000",
                "maxMessageSize",
                "100000"));
        keys.put(BusyMachine.WRITE_TIMEOUT_KEY, BusyMachine.WRITE_TIMEOUT);
        brokerKeys = keys;
        startBroker(Map.of());
        raw = new RemotingClient("test", RemotingClientConfig.DEFAULT, Clock.system(), timer);
    }

    /** Starts the broker at its address, with some settings changed. */
    void startBroker(Map<String, String> changes) throws Exception {
        Map<String, String> keys = new HashMap<>(brokerKeys);
        keys.putAll(changes);
        broker = Broker.start(BrokerConfig.reader().flags(keys).build(), Clock.system());
    }

    ClientBuilder client() {
        return PharosClient.builder(nameServer.address()).requestTimeout(Duration.ofSeconds(20));
    }

    Command call(Request request) {
        return raw.call(broker.address(), request, Duration.ofMinutes(1)).join();
    }

    String topic(String name, int queues) {
        assertThat(call(new CreateTopic(
                                new TopicConfig(name, queues, queues, 6, 0, false, "SINGLE_TAG", Map.of()),
                                "TBW102",
                                null))
                        .code())
                .isZero();
        await().pollInterval(Duration.ofMillis(10))
                .until(() ->
                        raw.call(nameServer.address(), new GetRouteInfo(name, true, false, null), Duration.ofMinutes(1))
                                        .join()
                                        .code()
                                == 0);
        return name;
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
        timer.close();
        broker.close();
        nameServer.close();
    }
}
