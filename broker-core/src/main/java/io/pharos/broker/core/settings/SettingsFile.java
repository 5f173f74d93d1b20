package io.pharos.broker.core.settings;

import io.pharos.broker.config.BrokerKeys;
import io.pharos.server.config.ConfigStore;
import io.pharos.server.config.ServerKeys;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Completes the configuration file for Apache RocketMQ, with the run-time updates and the {@link ApacheSettings}. It only appends, because the last value
 * of a key applies. Blocks on disk I/O.
 */
public record SettingsFile(ConfigStore<?> config) {
    private Path path() {
        return Path.of(config.current().get(BrokerKeys.BROKER_CONFIG_PATH));
    }

    public boolean exists() {
        return Files.isRegularFile(path());
    }

    public boolean isWritable() {
        return exists() && Files.isWritable(path());
    }

    /** The updates that the file lacks, as {@code key=value}. */
    public List<String> missingUpdates() throws IOException {
        return describe(missing(updates()));
    }

    /** The same for the keys without which Apache RocketMQ fails. It shows no secret. */
    public List<String> missingRequired() throws IOException {
        return describe(missing(new ApacheSettings(config.current()).required()));
    }

    private Map<String, String> updates() {
        return config.overrides(any -> true)
                .lines()
                .map(line -> line.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    private static List<String> describe(Map<String, String> values) {
        return values.entrySet().stream()
                .map(entry -> isSecret(entry.getKey()) ? entry.getKey() : entry.getKey() + "=" + entry.getValue())
                .toList();
    }

    private static boolean isSecret(String key) {
        return key.equals(ServerKeys.SERVER_CREDENTIAL.name());
    }

    /** Reads the file as Apache RocketMQ does. */
    private SortedMap<String, String> missing(Map<String, String> wanted) throws IOException {
        Properties stored = new Properties();
        if (exists()) {
            try (InputStream in = Files.newInputStream(path())) {
                stored.load(in);
            } catch (IllegalArgumentException malformed) {
                throw new IOException(path() + ": " + malformed.getMessage(), malformed);
            }
        }
        SortedMap<String, String> missing = new TreeMap<>(wanted);
        missing.entrySet().removeIf(entry -> entry.getValue().equals(stored.getProperty(entry.getKey())));
        return missing;
    }

    public void write() throws IOException {
        if (!isWritable()) {
            List<String> lines = new ArrayList<>(missingUpdates());
            lines.addAll(exists() ? missingRequired() : List.of());
            if (!lines.isEmpty()) {
                throw new IOException("add " + String.join(", ", lines) + " to the configuration file");
            }
            return;
        }
        ApacheSettings apache = new ApacheSettings(config.current());
        Map<String, String> wanted = apache.effective();
        wanted.putAll(updates());
        wanted.putAll(apache.required());
        SortedMap<String, String> values = missing(wanted);
        if (values.keySet().stream().anyMatch(SettingsFile::isSecret)) {
            hideFromOthers();
        }
        if (!values.isEmpty()) {
            StringBuilder text = new StringBuilder("\n\n# Added by Pharos for Apache RocketMQ\n");
            values.forEach((key, value) -> text.append(key + "=" + escape(value) + "\n"));
            Files.writeString(path(), text, StandardOpenOption.APPEND, StandardOpenOption.SYNC);
        }
    }

    /** Its group may still read it, because Apache RocketMQ may run as another user. */
    private void hideFromOthers() throws IOException {
        Set<PosixFilePermission> granted = Files.getPosixFilePermissions(path());
        if (granted.remove(PosixFilePermission.OTHERS_READ)) {
            Files.setPosixFilePermissions(path(), granted);
        }
    }

    /** Apache RocketMQ reads the file as ISO-8859-1. */
    private static String escape(String value) {
        return value.chars()
                .mapToObj(c -> c == '\\' ? "\\\\" : c < ' ' || c > '~' ? "\\u%04x".formatted(c) : Character.toString(c))
                .collect(Collectors.joining());
    }
}
