package io.pharos.testcluster;

import io.pharos.base.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/** A server of a {@link TestCluster}, running or not. It keeps its address and directory over restarts. */
public abstract class ServerNode<S extends AutoCloseable> {
    private final String name;
    private final Host host;
    private final String directoryKey;
    private final Map<String, String> settings = new LinkedHashMap<>();
    private volatile Map<String, String> overrides = Map.of();
    private volatile Clock clock;
    private volatile S server;

    ServerNode(String name, Host host, int defaultPort, String directoryKey) {
        this.name = name;
        this.host = host;
        this.directoryKey = directoryKey;
        clock = host.clock();
        settings.put("bindAddress", host.ip());
        settings.put("listenPort", Integer.toString(host.port(defaultPort)));
        settings.put(directoryKey, host.directory().toString());
    }

    abstract S create(Map<String, String> flags, Clock serverClock) throws Exception;

    /** The name of its host, unique in the cluster. */
    public final String name() {
        return name;
    }

    public final Host host() {
        return host;
    }

    public final int port() {
        return Integer.parseInt(setting("listenPort"));
    }

    /** Its {@code ip:port}. */
    public final String address() {
        return host.ip() + ":" + port();
    }

    public final Path directory() {
        return Path.of(setting(directoryKey));
    }

    /** Changes settings, each {@code key=value}, for all later starts. */
    public final void set(String... changes) {
        set(List.of(changes));
    }

    public final void set(List<String> changes) {
        settings.putAll(Settings.parse(changes));
    }

    /** Replaces its host's clock for all later starts. */
    public final void setClock(Clock value) {
        clock = value;
    }

    /** A copy of its settings. While it runs, they include the overrides of its start. */
    public final Properties settings() {
        Properties all = new Properties();
        all.putAll(settings);
        all.putAll(overrides);
        return all;
    }

    /** Empty if the key is not set. */
    final String setting(String key) {
        return overrides.getOrDefault(key, settings.getOrDefault(key, ""));
    }

    /** The settings of a start with these overrides. */
    final Map<String, String> flags(String... more) {
        Map<String, String> flags = new LinkedHashMap<>(settings);
        flags.putAll(Settings.parse(List.of(more)));
        return flags;
    }

    /** Starts the server, and waits for no other one. The settings apply to this run only. */
    public final S launch(String... more) throws Exception {
        Map<String, String> flags = flags(more);
        S started = host.start(() -> create(flags, clock));
        overrides = Settings.parse(List.of(more));
        server = started;
        return started;
    }

    /** Starts the server, and waits until it has joined the cluster. The settings apply to this run only. */
    public S start(String... more) throws Exception {
        return launch(more);
    }

    /** As {@link #start}, after stopping the server if it runs. */
    public final S restart(String... more) throws Exception {
        stop();
        return start(more);
    }

    /** Stops the server gracefully, if it runs. */
    public final void stop() {
        S running = server;
        if (running == null) {
            return;
        }
        try {
            host.stop(running);
        } catch (Exception failure) {
            throw new IllegalStateException(name + " did not stop", failure);
        } finally {
            markKilled();
        }
    }

    /** Records that the back end has ended the server's process, so that nothing stops it or waits for it. */
    public final void markKilled() {
        server = null;
        overrides = Map.of();
    }

    public final boolean isRunning() {
        return server != null;
    }

    /** The running server. */
    public final S server() {
        S running = server;
        if (running == null) {
            throw new IllegalStateException(name + " does not run");
        }
        return running;
    }

    /** Copies its directory to a path that does not exist yet: a backup, or the directory of another server. */
    public final void copyDirectoryTo(Path target) throws IOException {
        Directories.copy(directory(), target);
    }

    @Override
    public final String toString() {
        return name;
    }
}
