package io.pharos.broker.core.settings;

import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.ReplicationKeys;
import io.pharos.broker.core.role.MasterService;
import io.pharos.broker.core.statelog.ChangeLog;
import io.pharos.broker.core.statelog.GroupLevel;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.server.access.Who;
import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.ConfigStore;
import io.pharos.server.peer.Peers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The run-time settings that all replicas of a group share. A record holds the {@code key=value} lines of one update. The
 * snapshot is the {@link ConfigStore}'s own file, so replaying records over a newer file gives the same settings.
 * Thread-safe.
 */
public final class ReplicatedSettings implements StateComponent, MasterService {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedSettings.class);
    private static final int FEATURE_LEVEL = 2;
    private static final Duration FORWARD_TIMEOUT = Duration.ofMillis(2_500);

    /** These keys describe where one machine is and what it reaches. */
    private static final Set<ConfigKey<?>> MACHINE_KEYS = Set.of(
            BrokerKeys.BROKER_IP1,
            BrokerKeys.ADVERTISED_PORT,
            BrokerKeys.NAMESRV_ADDR,
            BrokerKeys.ZONE_NAME,
            BrokerKeys.REGION_ID);

    private final ConfigStore<?> config;
    private final ChangeLog log;
    private final GroupLevel level;
    private final Executor background;
    private final Peers peers;
    private final Supplier<@Nullable String> master;
    private final Object updating = new Object();
    private final Object enforcing = new Object();

    /** Applied records that are not in force yet. Guarded by {@code this}. */
    private final StringBuilder pending = new StringBuilder();

    /** Whether {@link #pending} replaces all shared settings. Guarded by {@code this}. */
    private boolean replaces;

    /**
     * Creates the component; the caller registers it.
     *
     * @param background puts records in force, because the configuration's listeners may wait for the state thread
     * @param master gives the master's address on a slave in controller mode, or null
     */
    public ReplicatedSettings(
            ConfigStore<?> config,
            StateLog state,
            Executor background,
            Peers peers,
            Supplier<@Nullable String> master) {
        this.config = config;
        this.background = background;
        this.peers = peers;
        this.master = master;
        level = state.level();
        log = state.changesOf(this);
    }

    private static boolean isShared(ConfigKey<?> key) {
        return !MACHINE_KEYS.contains(key);
    }

    /** The shared keys that were changed at run time. Blocks during an update. */
    public List<String> changedKeys() {
        return config.overrides(ReplicatedSettings::isShared)
                .lines()
                .map(line -> line.split("=", 2)[0])
                .toList();
    }

    /** Applies an operator's update as {@link ConfigStore#update} does, with its shared keys on all replicas. Blocks. */
    public void update(String properties, Who who, Map<String, ConfigKey<?>> aliases) {
        // Values that are valid only together must be checked against the previous update.
        synchronized (updating) {
            boolean local = updatesOnlyItself();
            config.update(properties, who, aliases, key -> !local && isShared(key), this::share);
        }
    }

    /**
     * As in Apache RocketMQ, a slave with a fixed role can be configured by itself. A master without slaves needs no record, and
     * so keeps its feature level: its first slave copies the settings with the rest of the state.
     */
    private boolean updatesOnlyItself() {
        return !config.current().get(ReplicationKeys.CONTROLLER_MODE)
                && (config.current().get(BrokerKeys.BROKER_ROLE).equals("SLAVE")
                        || (level.inUse() < FEATURE_LEVEL && !level.hasPeers()));
    }

    /** Also writes unchanged values, because a replica may have another one in its file. */
    private void share(String lines) {
        byte[] record = lines.getBytes(StandardCharsets.UTF_8);
        String address = master.get();
        try {
            if (address != null) {
                peers.get(address, new UpdateBrokerConfig(ByteBuffer.wrap(record)), FORWARD_TIMEOUT);
                return;
            }
            log.commit(record);
        } catch (IOException failure) {
            throw new RequestFailed(
                    failure instanceof Peers.Refused refused ? refused.code() : ResponseCode.SERVICE_NOT_AVAILABLE,
                    "config update not confirmed by the group's master: " + failure.getMessage());
        }
        enforceOrLog();
        config.requireFollowed();
    }

    private void enforce() throws IOException {
        synchronized (enforcing) {
            String lines;
            boolean all;
            synchronized (this) {
                lines = pending.toString();
                all = replaces;
                pending.setLength(0);
                replaces = false;
            }
            config.adopt(lines, key -> all && isShared(key));
        }
    }

    /** Puts all applied records in force. Blocks. */
    public void enforceOrLog() {
        try {
            enforce();
        } catch (IOException failure) {
            LOG.error("settings are in force but not in their file, the commit log still has them", failure);
        }
    }

    @Override
    public void start() {
        enforceOrLog();
    }

    @Override
    public void stop() {
        // A slave applies the same records.
    }

    @Override
    public String name() {
        return "settings";
    }

    @Override
    public WayBack wayBack() {
        return WayBack.ends(
                "Settings",
                "The stop appends them to the configuration file, with the keys that only Apache RocketMQ needs.");
    }

    @Override
    public int featureLevel() {
        return FEATURE_LEVEL;
    }

    @Override
    public void restore(byte @Nullable [] snapshot) {
        // The configuration has loaded its file before.
    }

    @Override
    public Snapshot snapshot() {
        return () -> {
            enforce();
            return new byte[0];
        };
    }

    @Override
    public void apply(ByteBuffer change, long offset) {
        synchronized (this) {
            pending.append(StandardCharsets.UTF_8.decode(change));
        }
        try {
            background.execute(this::enforceOrLog);
        } catch (RejectedExecutionException stopping) {
            LOG.debug("the next snapshot puts the settings in force", stopping);
        }
    }

    @Override
    public Snapshot export(Path directory) {
        return () -> {
            enforceOrLog();
            return config.overrides(ReplicatedSettings::isShared).getBytes(StandardCharsets.UTF_8);
        };
    }

    /** The snapshot that follows an installation puts the settings in force. */
    @Override
    public synchronized void install(byte[] snapshot, Path directory) {
        pending.setLength(0);
        pending.append(new String(snapshot, StandardCharsets.UTF_8));
        replaces = true;
    }
}
