package io.pharos.server.config;

import static io.pharos.server.config.ConfigKey.flag;
import static io.pharos.server.config.ConfigKey.number;
import static io.pharos.server.config.ConfigKey.text;

import io.pharos.server.config.ConfigKey.Use;
import java.util.List;

/** Keys of Apache RocketMQ's transport that an operator's file may hold but that have no effect here. */
public final class UnusedKeys {
    private static final String SERVER = "Configures Apache RocketMQ's transport; it has no effect here.";
    private static final String CLIENT = "Configures Apache RocketMQ's outbound client; it has no effect here.";

    private UnusedKeys() {}

    /**
     * Returns the transport keys.
     *
     * @param use for the keys of the outbound client; it depends on whether Apache RocketMQ's server of this kind
     *     reports them
     */
    public static List<ConfigKey<?>> ofTransport(Use use) {
        return List.of(
                server("serverWorkerThreads", 8),
                server("serverCallbackExecutorThreads", 0),
                server("serverOnewaySemaphoreValue", 256),
                server("serverAsyncSemaphoreValue", 64),
                flag("serverNettyWorkerGroupEnable", true, Use.NONE, SERVER),
                flag("serverPooledByteBufAllocatorEnable", true, Use.NONE, SERVER),
                flag("useEpollNativeSelector", false, Use.NONE, SERVER),
                client("clientWorkerThreads", 4, use),
                client("clientCallbackExecutorThreads", 0, use),
                client("clientOnewaySemaphoreValue", 65_535, use),
                client("clientAsyncSemaphoreValue", 65_535, use),
                client("connectTimeoutMillis", 3_000, use),
                client("channelNotActiveInterval", 60_000, use),
                flag("isScanAvailableNameSrv", true, use, CLIENT),
                flag("scanAvailableNameSrv", true, use, CLIENT),
                client("clientChannelMaxIdleTimeSeconds", 120, use),
                client("clientSocketSndBufSize", 0, use),
                client("clientSocketRcvBufSize", 0, use),
                flag("clientPooledByteBufAllocatorEnable", false, use, CLIENT),
                flag("clientCloseSocketIfTimeout", true, use, CLIENT),
                text("socksProxyConfig", "{}", use, CLIENT),
                flag("disableCallbackExecutor", false, use, CLIENT),
                flag("disableNettyWorkerGroup", false, use, CLIENT),
                client("maxReconnectIntervalTimeSeconds", 60, use),
                flag("enableReconnectForGoAway", true, use, CLIENT));
    }

    private static ConfigKey<Long> server(String name, long defaultValue) {
        return number(name, defaultValue, 0, Integer.MAX_VALUE, Use.NONE, SERVER);
    }

    private static ConfigKey<Long> client(String name, long defaultValue, Use use) {
        return number(name, defaultValue, 0, Integer.MAX_VALUE, use, CLIENT);
    }
}
