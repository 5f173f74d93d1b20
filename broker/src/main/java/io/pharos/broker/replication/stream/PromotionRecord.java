package io.pharos.broker.replication.stream;

import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.ReplicationKeys;
import io.pharos.broker.core.settings.LiveConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The record that a slave with a fixed role has replaced its Apache RocketMQ master. It overrides {@code brokerRole}
 * and {@code brokerId} until the configuration file has another value for one of them. Blocks.
 */
public final class PromotionRecord {
    private static final Logger LOG = LoggerFactory.getLogger(PromotionRecord.class);
    private static final Pattern LINE = Pattern.compile("([0-9]{1,10}) (A?SYNC_MASTER) (true|false)\n");
    private static final int GENERATIONS = 2;

    private final LiveConfig config;
    private final GenerationalFile file;
    private final long slaveId;
    private volatile @Nullable String role;
    private volatile boolean registered;
    private boolean outdated;

    /** Reads the record, and applies it to the configuration. */
    public PromotionRecord(LiveConfig config) throws IOException {
        this.config = config;
        BrokerConfig start = config.get();
        slaveId = start.get(ReplicationKeys.BROKER_ID);
        file = GenerationalFile.sealed(
                start.place(BrokerKeys.STORE_PATH_ROOT_DIR).resolve("replication/promotion"),
                GENERATIONS,
                FileOps.system());
        GenerationalFile.Loaded loaded = file.load();
        loaded.problems()
                .forEach(problem -> LOG.error(
                        "record of a migration is corrupt; if this broker is the master, set brokerRole problem=[{}]",
                        problem));
        String content = new String(loaded.content().orElse(new byte[0]), StandardCharsets.UTF_8);
        if (!content.isEmpty()) {
            restore(content, start);
        }
    }

    private void restore(String content, BrokerConfig start) throws IOException {
        Matcher line = LINE.matcher(content);
        if (!line.matches()) {
            throw new IOException(file.path() + " has an unknown format; upgrade this broker");
        }
        outdated = start.get(ReplicationKeys.CONTROLLER_MODE)
                || !start.get(BrokerKeys.BROKER_ROLE).equals("SLAVE")
                || slaveId != Long.parseLong(line.group(1));
        if (!outdated) {
            LOG.info("starting as the master, because of a migration role=[{}]", line.group(2));
            registered = Boolean.parseBoolean(line.group(3));
            apply(line.group(2));
        }
    }

    private void apply(String masterRole) {
        role = masterRole;
        config.override(Map.of(BrokerKeys.BROKER_ROLE, masterRole, ReplicationKeys.BROKER_ID, 0L));
    }

    /** Ends the effect of the record for good, if the configuration has changed. The store must be open. */
    public void discardIfOutdated() throws IOException {
        if (outdated) {
            LOG.info("the configuration file decides the role again, instead of the migration");
            overwrite("");
        }
    }

    /** Makes this broker the master in its configuration, also after a restart. */
    public void record(boolean synchronous) throws IOException {
        String masterRole = synchronous ? "SYNC_MASTER" : "ASYNC_MASTER";
        overwrite(slaveId + " " + masterRole + " false\n");
        apply(masterRole);
    }

    /** From now on, the broker registers as the master. */
    public void recordRegistration() throws IOException {
        overwrite(slaveId + " " + role + " true\n");
        registered = true;
    }

    /** A corrupt file must not bring an earlier state back. */
    private void overwrite(String content) throws IOException {
        for (int i = 0; i < GENERATIONS; i++) {
            file.write(content.getBytes(StandardCharsets.UTF_8));
        }
    }

    public boolean exists() {
        return role != null;
    }

    /** Whether the broker is the master, but still registers with its {@link #slaveId}. */
    public boolean isUnfinished() {
        return exists() && !registered;
    }

    /** The id in the configuration file. */
    public long slaveId() {
        return slaveId;
    }
}
