package io.pharos.interop.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.MessageListener;
import io.pharos.interop.peer.Standalone;
import java.io.File;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;

/** Starts each kind of consumer in this JVM, with a listener that always fails and with no retry settings of its own. */
final class FailingConsumers implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 60_000;

    /** The ways to consume. */
    enum Kind {
        LISTENER,
        ORDERED_LISTENER,
        POP_LISTENER,
        ORDERED_POP_LISTENER,
        APACHE_PUSH,
        APACHE_POP,
        GRPC_PUSH,
        GRPC_FIFO,
        GRPC_SIMPLE,
        HTTP
    }

    private final Standalone servers;
    private final int httpPort;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final PharosClient client;
    private final List<AutoCloseable> started = new CopyOnWriteArrayList<>();
    private final ClassLoader grpc;
    private volatile boolean isClosed;

    FailingConsumers(Standalone servers, int httpPort, PharosClient client) throws MalformedURLException {
        grpc = grpcLoader();
        this.servers = servers;
        this.httpPort = httpPort;
        this.client = client;
    }

    void start(Kind kind, String group, String topic, Runnable onCall) throws Exception {
        MessageListener failing = message -> {
            onCall.run();
            throw new IllegalStateException("the warehouse is closed");
        };
        ConsumerBuilder own = client.consumer(group).subscribe(topic).threads(1);
        Duration invisible = Duration.ofMinutes(5);
        switch (kind) {
            case LISTENER -> started.add(own.listen(failing));
            case ORDERED_LISTENER -> started.add(own.listenInOrder(failing));
            case POP_LISTENER -> started.add(own.usePop(invisible).listen(failing));
            case ORDERED_POP_LISTENER -> started.add(own.usePop(invisible).listenInOrder(failing));
            case APACHE_PUSH -> startApache(group, topic, onCall, consumer -> {});
            case APACHE_POP -> startApache(group, topic, onCall, consumer -> consumer.setClientRebalance(false));
            case GRPC_PUSH, GRPC_FIFO -> startGrpc("push", group, topic, onCall);
            case HTTP -> poll(() -> failOverHttp("/v1/groups/" + group + "/topics/" + topic, onCall));
            case GRPC_SIMPLE -> poll((Callable<?>) startGrpc("simple", group, topic, onCall));
        }
    }

    void startApache(String group, String topic, Runnable onCall, Consumer<DefaultMQPushConsumer> settings)
            throws Exception {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group);
        consumer.setNamesrvAddr(servers.nameServer());
        consumer.setMqClientApiTimeout(TIMEOUT_MILLIS);
        // If it skips the heartbeat after a rebalance, its pulls are refused until the next one.
        consumer.setHeartbeatBrokerInterval(1_000);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            onCall.run();
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
        settings.accept(consumer);
        consumer.start();
        started.add(consumer::shutdown);
    }

    /** The SDK's jar comes first. */
    private static ClassLoader grpcLoader() throws MalformedURLException {
        List<URL> urls = new ArrayList<>();
        urls.add(ClientServiceProvider.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation());
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    private Object startGrpc(String method, String group, String topic, Runnable onCall) throws Exception {
        ClassLoader own = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(grpc);
        try {
            return grpc.loadClass(FailingGrpcConsumer.class.getName())
                    .getMethod(method, String.class, String.class, String.class, Runnable.class)
                    .invoke(null, servers.grpc(), group, topic, onCall);
        } finally {
            Thread.currentThread().setContextClassLoader(own);
        }
    }

    private JsonNode failOverHttp(String path, Runnable onCall) throws Exception {
        JsonNode messages = post(path + "/receive", "{\"waitSeconds\":5,\"invisibleSeconds\":300}")
                .get("messages");
        for (JsonNode message : messages) {
            onCall.run();
            post(path + "/ack", "{\"failures\":[{\"receipt\":" + message.get("receipt") + "}]}");
        }
        return messages;
    }

    private JsonNode post(String path, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + path))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new ObjectMapper().readTree(response.body());
    }

    private void poll(Callable<?> round) {
        Thread thread = new Thread(() -> {
            try {
                while (!isClosed) {
                    var unused = round.call();
                }
            } catch (Exception failure) {
                if (!isClosed) {
                    throw new IllegalStateException(failure);
                }
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() {
        isClosed = true;
        started.parallelStream()
                .forEach(consumer -> assertThatCode(consumer::close).doesNotThrowAnyException());
    }
}
