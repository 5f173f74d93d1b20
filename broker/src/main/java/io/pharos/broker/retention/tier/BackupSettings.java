package io.pharos.broker.retention.tier;

import io.pharos.broker.config.AccessKeys;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.core.settings.LiveConfig;
import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.ServerKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The settings that protect the messages of a backup. The configuration file may be lost with the machine.
 *
 * @param lines {@code key=value} for the retention, and for the other keys unless they have their default
 */
public record BackupSettings(List<String> lines) {
    static final BackupSettings NONE = new BackupSettings(List.of());

    private static final Logger LOG = LoggerFactory.getLogger(BackupSettings.class);
    private static final String FILE = ".settings";
    private static final ConfigKey<Long> RETENTION = BrokerKeys.FILE_RESERVED_TIME;
    private static final List<ConfigKey<?>> KEYS = List.of(
            RETENTION,
            BrokerKeys.MESSAGE_DELAY_LEVEL,
            ServerKeys.AUTHENTICATION,
            AccessKeys.AUTHORIZATION,
            AccessKeys.PLAIN_ACL,
            ServerKeys.CLIENT_SIGNED,
            ServerKeys.BROKER_SIGNED,
            ServerKeys.OPERATOR_SIGNED,
            ServerKeys.CLIENT_ALLOW,
            ServerKeys.BROKER_ALLOW,
            ServerKeys.PROXY_ALLOW,
            ServerKeys.CLIENT_CERTIFICATES,
            ServerKeys.BROKER_CERTIFICATES,
            ServerKeys.OPERATOR_CERTIFICATES,
            ServerKeys.TLS_MODE,
            ServerKeys.TLS_CLIENT_AUTH);

    public static BackupSettings of(BrokerConfig config) {
        return new BackupSettings(KEYS.stream()
                .filter(key -> key.equals(RETENTION) || !config.get(key).equals(key.defaultValue()))
                .map(key -> key.name() + "=" + config.get(key))
                .toList());
    }

    /** The backups of earlier builds have none. */
    static BackupSettings readFrom(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        return Files.exists(file) ? new BackupSettings(Files.readAllLines(file)) : NONE;
    }

    void writeTo(Path directory) throws IOException {
        Files.write(directory.resolve(FILE), lines);
    }

    /** The lines that a configuration does not agree with. */
    public List<String> missingIn(BrokerConfig config) {
        List<String> present = of(config).lines;
        return lines.stream().filter(line -> !present.contains(line)).toList();
    }

    /** Keeps a longer retention as a run-time setting, because the tier has the only copy of the messages. */
    void applyTo(LiveConfig config) throws IOException {
        String prefix = RETENTION.name() + "=";
        for (String line : missingIn(config.get())) {
            if (!line.startsWith(prefix)) {
                LOG.warn("configuration lacks a setting of the broker that wrote the backup setting=[{}]", line);
            } else if (RETENTION.parse(line.substring(prefix.length()))
                    > config.get().get(RETENTION)) {
                config.store().adopt(line, key -> false);
                LOG.warn(
                        "longer retention of the backup is kept; change it with 'pharos config set' setting=[{}]",
                        line);
            }
        }
    }
}
