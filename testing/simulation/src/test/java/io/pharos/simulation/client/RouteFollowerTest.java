package io.pharos.simulation.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.JsonDialect;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.protocol.route.TopicRoute;
import java.io.File;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the stand-in for Apache's proxy with the selector in the proxy's released jars. */
class RouteFollowerTest {
    private static final Path PROXY_CLASS_PATH = Path.of("../interop/peers/proxy-5.5.0/target/classpath.txt");
    private static final String TOPIC = "orders";

    @Test
    void proxyStandInChoosesTheQueuesOfTheRealProxy() throws Exception {
        List<URL> jars = new ArrayList<>();
        for (String jar : Files.readString(PROXY_CLASS_PATH).strip().split(File.pathSeparator, -1)) {
            jars.add(Path.of(jar).toUri().toURL());
        }
        ClassLoader own = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader proxy =
                new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Thread.currentThread().setContextClassLoader(proxy);
            for (TopicRoute route :
                    List.of(route(6, null), route(4, null), route(6, "b:4;a:3;c:2"), route(6, "b:4;b:4;a:2"))) {
                Object view = view(proxy, route);
                for (int i = 0; i < 200; i++) {
                    String key = "key-" + i;
                    assertThat(RouteFollower.PROXY.select(route, TOPIC, key))
                            .as("%s in %s", key, route)
                            .isEqualTo(select(proxy, view, key));
                }
            }
        } finally {
            Thread.currentThread().setContextClassLoader(own);
        }
    }

    private static TopicRoute route(int permissionOfB, String orderConfiguration) {
        return new TopicRoute(
                Stream.of("c", "a", "b")
                        .map(name -> new BrokerData(
                                "cluster", name, new TreeMap<>(Map.of(0L, name + ":10911")), null, false))
                        .toList(),
                List.of(
                        new QueueData("c", 2, 2, 6, 0),
                        new QueueData("a", 12, 12, 6, 0),
                        new QueueData("b", 4, 4, permissionOfB, 0)),
                Map.of(),
                orderConfiguration,
                null);
    }

    private static Object view(ClassLoader proxy, TopicRoute route) throws ReflectiveOperationException {
        Class<?> routeData = proxy.loadClass("org.apache.rocketmq.remoting.protocol.route.TopicRouteData");
        Object decoded = routeData
                .getMethod("decode", byte[].class, Class.class)
                .invoke(null, RouteCodec.encode(route, JsonDialect.STANDARD), routeData);
        return proxy.loadClass("org.apache.rocketmq.proxy.service.route.MessageQueueView")
                .getConstructor(String.class, routeData, List.class)
                .newInstance(TOPIC, decoded, List.of());
    }

    private static MessageQueue select(ClassLoader proxy, Object view, String key) throws ReflectiveOperationException {
        Class<?> requestType = proxy.loadClass("apache.rocketmq.v2.SendMessageRequest");
        Object request = proxy.loadClass("com.google.protobuf.TextFormat")
                .getMethod("parse", CharSequence.class, Class.class)
                .invoke(null, "messages { system_properties { message_group: '" + key + "' } }", requestType);
        Class<?> selector = proxy.loadClass(
                "org.apache.rocketmq.proxy.grpc.v2.producer.SendMessageActivity$SendMessageQueueSelector");
        Method select = selector.getMethod(
                "select", proxy.loadClass("org.apache.rocketmq.proxy.common.ProxyContext"), view.getClass());
        Object queue = select.invoke(selector.getConstructor(requestType).newInstance(request), null, view);
        return new MessageQueue(
                TOPIC, (String) queue.getClass().getMethod("getBrokerName").invoke(queue), (int)
                        queue.getClass().getMethod("getQueueId").invoke(queue));
    }
}
