package io.pharos.nameserver.config;

import io.pharos.base.FileOps;
import io.pharos.remoting.LogLimiter;
import io.pharos.server.config.ConfigStore;
import io.pharos.server.config.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** All settings of one name server. Immutable. */
public final class NameServerConfig extends Settings {
    NameServerConfig(Settings settings) {
        super(settings);
    }

    /** Returns a reader that collects settings from all configuration sources. */
    public static NameServerConfigReader reader() {
        return new NameServerConfigReader();
    }

    /**
     * Returns the effective settings: these settings plus the updates persisted by earlier runs.
     *
     * @param logLimiter rate-limits the log lines for updates that are not applied
     * @throws IOException if existing files cannot be read at all; the message names the file and the reason
     */
    public ConfigStore<LiveSettings> inForce(FileOps ops, LogLimiter logLimiter) throws IOException {
        return ConfigStore.open(this, dataFolder(), NameServerConfig::validated, ops, logLimiter);
    }

    private static LiveSettings validated(Settings settings) {
        List<String> problems = new ArrayList<>();
        NameServerConfigReader.checkPeers(settings, problems);
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(problems.get(0));
        }
        return LiveSettings.of(settings);
    }

    /** The addresses of peer name servers, {@code host:port}, without duplicates and in the configured order. */
    public List<String> peers() {
        return list(NameServerKeys.PEERS);
    }

    /** The absolute path of the data directory. */
    public Path dataFolder() {
        return place(NameServerKeys.DATA_FOLDER);
    }

    /** The absolute path of the key-value store file. */
    public Path kvFile() {
        return place(NameServerKeys.KV_CONFIG_PATH);
    }
}
