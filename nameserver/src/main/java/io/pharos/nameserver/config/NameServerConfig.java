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

    /** Collects settings from where an operator may put them. */
    public static NameServerConfigReader reader() {
        return new NameServerConfigReader();
    }

    /**
     * The settings in force: these and the updates of earlier runs.
     *
     * @param noise bounds the log lines of updates that are not applied
     * @throws IOException when files are there that cannot be read at all; names file and reason
     */
    public ConfigStore<LiveSettings> inForce(FileOps ops, LogLimiter noise) throws IOException {
        return ConfigStore.open(this, dataFolder(), NameServerConfig::validated, ops, noise);
    }

    private static LiveSettings validated(Settings settings) {
        List<String> problems = new ArrayList<>();
        NameServerConfigReader.checkPeers(settings, problems);
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(problems.get(0));
        }
        return LiveSettings.of(settings);
    }

    /** What requests look at, until it is changed. */
    public LiveSettings live() {
        return LiveSettings.of(this);
    }

    /** Addresses of fellow name servers, {@code host:port}, without doubles, in the order of the setting. */
    public List<String> peers() {
        return list(NameServerKeys.PEERS);
    }

    /** Folder of this server's own files; absolute. */
    public Path dataFolder() {
        return place(NameServerKeys.DATA_FOLDER);
    }

    /** File of the key-value store; absolute. */
    public Path kvFile() {
        return place(NameServerKeys.KV_CONFIG_PATH);
    }
}
