package io.pharos.broker.settings.internal;

import io.pharos.broker.config.BrokerKeys;
import io.pharos.server.config.ConfigStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Properties;

/**
 * Copies the run-time updates into the configuration file, where Apache RocketMQ keeps its own. It only appends, because the last value
 * of a key applies. Blocks on disk I/O.
 */
public record SettingsFile(ConfigStore<?> config) {
    private Path path() {
        return Path.of(config.current().get(BrokerKeys.BROKER_CONFIG_PATH));
    }

    public boolean isWritable() {
        return Files.isRegularFile(path()) && Files.isWritable(path());
    }

    /** The updates that the file lacks, as {@code key=value}. */
    public List<String> missing() throws IOException {
        Properties stored = new Properties();
        if (Files.isRegularFile(path())) {
            try (InputStream in = Files.newInputStream(path())) {
                stored.load(in);
            } catch (IllegalArgumentException malformed) {
                throw new IOException(path() + ": " + malformed.getMessage(), malformed);
            }
        }
        return config.overrides(any -> true)
                .lines()
                .filter(line -> {
                    String key = line.split("=", 2)[0];
                    return !line.equals(key + "=" + stored.getProperty(key));
                })
                .toList();
    }

    public void write() throws IOException {
        List<String> lines = missing();
        if (lines.isEmpty()) {
            return;
        } else if (!isWritable()) {
            throw new IOException("add " + String.join(", ", lines) + " to the configuration file");
        }
        String text =
                "\n\n# Run-time updates of Pharos\n" + String.join("\n", lines).replace("\\", "\\\\") + "\n";
        Files.writeString(path(), text, StandardOpenOption.APPEND, StandardOpenOption.SYNC);
    }
}
