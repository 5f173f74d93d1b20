package io.pharos.interop.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.config.BrokerConfig;
import io.pharos.interop.peer.Release;
import io.pharos.server.config.ConfigKey;
import io.pharos.suite.internal.Tags;
import java.io.File;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the broker's keys with the fields of Apache RocketMQ's configuration classes: names and defaults. */
@Tag(Tags.INTEGRATION)
class BrokerKeysTest {
    private static final List<String> CLASSES = List.of(
            "org.apache.rocketmq.common.BrokerConfig",
            "org.apache.rocketmq.store.config.MessageStoreConfig",
            "org.apache.rocketmq.remoting.netty.NettyServerConfig",
            "org.apache.rocketmq.remoting.netty.NettyClientConfig",
            "org.apache.rocketmq.auth.config.AuthConfig");

    /** Apache RocketMQ derives these from the machine: processors, addresses, directories. */
    private static final Set<String> MACHINE_DEPENDENT = Set.of(
            "brokerIP1",
            "brokerIP2",
            "brokerName",
            "namesrvAddr",
            "rocketmqHome",
            "storePathCommitLog",
            "storePathRootDir",
            "clientCallbackExecutorThreads",
            "endTransactionThreadPoolNums",
            "heartbeatThreadPoolNums",
            "litePullMessageThreadPoolNums",
            "processReplyMessageThreadPoolNums",
            "pullMessageThreadPoolNums",
            "putMessageFutureThreadPoolNums",
            "queryMessageThreadPoolNums",
            "sendMessageThreadPoolNums");

    /**
     * Defaults that differ on purpose. Startup sets the port, Apache RocketMQ ignores the backlog, and useTLS follows
     * the TLS mode. Filters and recall are on. The HA port follows listenPort, and failover is safer and faster.
     */
    private static final Set<String> DIFFERENT_ON_PURPOSE = Set.of(
            "listenPort",
            "serverSocketBacklog",
            "useTLS",
            "enablePropertyFilter",
            "recallMessageEnable",
            "haListenPort",
            "minInSyncReplicas",
            "haMaxTimeSlaveNotCatchup",
            "controllerHeartBeatTimeoutMills");

    @ParameterizedTest
    @MethodSource("io.pharos.interop.peer.Release#majors")
    void everyKeyOfApacheIsKnown(Release release) throws Exception {
        Set<String> known = new HashSet<>(Set.of("useTLS"));
        BrokerConfig.reader().build().catalog().all().forEach(key -> known.add(key.name()));

        assertThat(known).containsAll(defaults(release).keySet());
    }

    @Test
    void defaultsMatchApache() throws Exception {
        Map<String, String> theirs = defaults(Release.V5_5_0);
        theirs.keySet().removeAll(MACHINE_DEPENDENT);
        theirs.keySet().removeAll(DIFFERENT_ON_PURPOSE);
        BrokerConfig config = BrokerConfig.reader().build();
        Map<String, String> ours = new TreeMap<>();
        for (ConfigKey<?> key : config.catalog().all()) {
            if (theirs.containsKey(key.name())) {
                ours.put(key.name(), String.valueOf(config.get(key)));
            }
        }

        assertThat(ours).hasSizeGreaterThan(400).isEqualTo(theirs);
    }

    /** Returns the field names and values of new configuration objects, with an empty string for null. */
    private static Map<String, String> defaults(Release release) throws Exception {
        List<URL> jars = new ArrayList<>();
        for (String jar : release.classpath().split(File.pathSeparator, -1)) {
            jars.add(Path.of(jar).toUri().toURL());
        }
        Map<String, String> defaults = new TreeMap<>();
        Thread thread = Thread.currentThread();
        ClassLoader own = thread.getContextClassLoader();
        try (URLClassLoader loader =
                new URLClassLoader(jars.toArray(new URL[0]), ClassLoader.getPlatformClassLoader())) {
            // Its logging loads services through the context class loader.
            thread.setContextClassLoader(loader);
            for (String name : CLASSES) {
                if (!name.contains(".auth.") || release == Release.V5_5_0) {
                    addFields(loader.loadClass(name).getDeclaredConstructor().newInstance(), defaults);
                }
            }
        } finally {
            thread.setContextClassLoader(own);
        }
        return defaults;
    }

    private static void addFields(Object fresh, Map<String, String> defaults) throws IllegalAccessException {
        for (Class<?> type = fresh.getClass(); type != Object.class; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    field.setAccessible(true);
                    Object value = field.get(fresh);
                    defaults.put(field.getName(), value == null ? "" : value.toString());
                }
            }
        }
    }
}
