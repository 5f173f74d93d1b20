package io.pharos.server.config;

import io.pharos.protocol.frame.Quoted;
import io.pharos.remoting.access.AddressList;
import io.pharos.server.text.TextFiles;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects the settings of a server from several sources; a later source wins. Problems are collected and reported
 * together. Server-specific paths, checks and sources are left to the reader that uses this one. Not thread-safe.
 */
public final class SettingsReader {
    /** System properties of Apache RocketMQ's transport and the keys whose defaults they set. */
    private static final Map<String, String> SYSTEM_PROPERTIES = Map.of(
            "rocketmq.home.dir", "rocketmqHome",
            "com.rocketmq.remoting.socket.sndbuf.size", "serverSocketSndBufSize",
            "com.rocketmq.remoting.socket.rcvbuf.size", "serverSocketRcvBufSize",
            "com.rocketmq.remoting.socket.backlog", "serverSocketBacklog",
            "com.rocketmq.remoting.write.buffer.high.water.mark", "writeBufferHighWaterMark",
            "com.rocketmq.remoting.write.buffer.low.water.mark", "writeBufferLowWaterMark",
            "com.rocketmq.remoting.frameMaxLength", "frameMaxLength");

    /** Apache RocketMQ's name of {@code tls.enable} in the properties file, which wins over the system property. */
    static final String USE_TLS = "useTLS";

    /** TLS settings that the TLS file cannot hold in Apache RocketMQ either. */
    private static final Set<ConfigKey<?>> NOT_IN_TLS_FILE =
            Set.of(ServerKeys.TLS_MODE, ServerKeys.TLS_ENABLE, ServerKeys.TLS_FILE);

    private static final long MIN_LOSS_MILLIS = 2_000;
    private static final long MIN_BYTES_PER_PEER = 65_536;

    /** The offset from the listening port to the metrics port, so that several servers on a host need no setting. */
    private static final long METRICS_PORT_OFFSET = 10_000;

    private static final long MAX_PORT = 65_535;
    private static final Pattern UNIT_IN_NAME = Pattern.compile("Seconds|Millis|Bytes");

    private final KeyCatalog catalog;
    private final Map<ConfigKey<?>, Object> values = new HashMap<>();
    private final Map<String, String> extras = new TreeMap<>();
    private final List<String> problems = new ArrayList<>();
    private final List<String> remarks = new ArrayList<>();
    /** The remarks about input that was ignored or repaired, which {@code strictConfig} turns into problems. */
    private final List<String> guesses = new ArrayList<>();

    private String home = ".";

    public SettingsReader(KeyCatalog catalog) {
        this.catalog = catalog;
    }

    /** Reads the system properties that Apache RocketMQ reads, including {@code user.home} and the TLS settings. */
    public void systemProperties(Map<String, String> properties) {
        home = properties.getOrDefault("user.home", home);
        properties.forEach((name, value) -> {
            ConfigKey<?> key = catalog.find(SYSTEM_PROPERTIES.getOrDefault(name, name));
            if (key != null && (SYSTEM_PROPERTIES.containsKey(name) || name.startsWith("tls."))) {
                set(key, value, "system property " + name);
            } else if (key == null
                    && name.startsWith("tls.")
                    && SecuritySettings.meantBy(name, value, catalog) != null) {
                refuseIfSecurityKey(name, value, "the system properties");
            } else if (Stream.of("rocketmq.", "com.rocketmq.", "tls.").anyMatch(name::startsWith)) {
                remark("system property " + Quoted.bounded(name) + " has no effect");
            }
        });
    }

    /** Reads the environment variables that Apache RocketMQ's scripts and all of its servers read. */
    public void environment(Map<String, String> variables) {
        if (!variables.getOrDefault("ROCKETMQ_SERIALIZE_TYPE", "JSON").equals("JSON")) {
            remark(
                    "environment variable ROCKETMQ_SERIALIZE_TYPE has no effect: both header formats are read, JSON is written");
        }
        String rocketmqHome = variables.get("ROCKETMQ_HOME");
        if (rocketmqHome != null && !isSet(ServerKeys.ROCKETMQ_HOME)) {
            set(ServerKeys.ROCKETMQ_HOME, rocketmqHome, "environment");
        }
    }

    /**
     * Reads Apache RocketMQ's properties file.
     *
     * @param pathKey the key that records the file's path
     */
    public void file(Path file, ConfigKey<String> pathKey) {
        Map<String, String> entries;
        try {
            entries = entriesOf(file);
        } catch (IllegalArgumentException malformed) {
            problem(
                    "cannot read file " + file
                            + " (a backslash followed by u starts a Unicode escape, so double it); give the path of a readable properties file");
            return;
        } catch (IOException failure) {
            problem("cannot read file " + file + " (" + failure.getClass().getSimpleName()
                    + "); give the path of a readable properties file");
            return;
        }
        set(pathKey, file.toAbsolutePath().toString(), "flag");
        entries.forEach((name, value) -> fileEntry(name, value, "file " + file.getFileName()));
    }

    private Map<String, String> entriesOf(Path file) throws IOException {
        return properties(
                TextFiles.read(file),
                name -> remark("key [" + Quoted.bounded(name) + "] has several values in file " + file.getFileName()
                        + "; the last one applies"));
    }

    private void refuseIfSecurityKey(String name, String value, String source) {
        ConfigKey<?> meant = SecuritySettings.meantBy(name, value, catalog);
        if (meant != null) {
            problem("unknown key [" + Quoted.bounded(name.split("\\{", -1)[0]) + "] in " + source
                    + " would protect nothing; write " + meant.name() + ", or remove it");
        }
    }

    private void fileEntry(String name, String written, String source) {
        ConfigKey<?> key = name.equals(USE_TLS) ? ServerKeys.TLS_ENABLE : catalog.find(name);
        String where = "key " + name + " in " + source + ": ";
        FileValues repairs = new FileValues(text -> remark(where + text), text -> guess(where + text));
        String value = key == null ? written : repairs.repair(key, written);
        if (value != null) {
            entry(name, value, source);
        }
    }

    /** Reads command line settings by key name. They override all other sources. */
    public void flags(Map<String, String> settings) {
        settings.forEach((name, value) -> entry(name, value, "command line"));
    }

    /** Returns a key to its default. */
    public void unset(ConfigKey<?> key) {
        values.remove(key);
    }

    /**
     * Sets one key.
     *
     * @param source where the value was found, for the error message if it is invalid
     */
    public void set(ConfigKey<?> key, String value, String source) {
        try {
            values.put(key, key.parse(value));
        } catch (IllegalArgumentException refused) {
            problem(key.name() + "=[" + Quoted.bounded(value) + "] in " + source + ": " + refused.getMessage()
                    + unitHint(key, value));
        }
    }

    private static String unitHint(ConfigKey<?> key, String value) {
        if (!(key.defaultValue() instanceof Long) || !value.strip().matches("[0-9.]+ ?\\p{Alpha}+")) {
            return "";
        }
        Matcher unit = UNIT_IN_NAME.matcher(key.name());
        return ", without a unit"
                + (unit.find()
                        ? " (" + unit.group().toLowerCase(Locale.ROOT).replace("millis", "milliseconds") + ")"
                        : "");
    }

    /** Sets a key if no source has set it. */
    public <T> void setDefault(ConfigKey<T> key, T value) {
        values.putIfAbsent(key, value);
    }

    /** Whether a source gave a value. */
    public boolean isSet(ConfigKey<?> key) {
        return values.containsKey(key);
    }

    /** The current value of a key. */
    public <T> T get(ConfigKey<T> key) {
        Object value = values.get(key);
        return value == null ? key.defaultValue() : key.cast(value);
    }

    /** The home directory of the user that runs the server. */
    public Path home() {
        return Path.of(home);
    }

    /** Records a problem that prevents startup, in one sentence. */
    public void problem(String problem) {
        problems.add(problem);
    }

    /** Records a warning for the operator, in one sentence. */
    public void remark(String remark) {
        remarks.add(remark);
    }

    private void guess(String remark) {
        remark(remark);
        guesses.add(remark);
    }

    /**
     * Validates and returns the settings.
     *
     * @param checks returns the server-specific problems, one sentence each
     * @throws InvalidConfig listing all problems
     */
    public Settings build(Function<Settings, List<String>> checks) throws InvalidConfig {
        tlsFile();
        setDefault(ServerKeys.TLS_ENABLE, get(ServerKeys.TLS_MODE).equals("enforcing"));
        SecuritySettings.checkTls(this);
        setDefault(ServerKeys.METRICS_PORT, metricsPort(get(ServerKeys.LISTEN_PORT)));
        Settings settings = new Settings(catalog, values, extras, remarks);
        checkTransport(settings);
        checkAccess(settings);
        problems.addAll(checks.apply(settings));
        if (get(ServerKeys.STRICT) && !guesses.isEmpty()) {
            problem("strictConfig=true refuses what is otherwise a warning (" + String.join("; ", guesses)
                    + "); correct that, or set strictConfig=false");
        }
        if (!problems.isEmpty()) {
            throw new InvalidConfig(problems);
        }
        return settings;
    }

    private void checkTransport(Settings settings) {
        if (settings.get(ServerKeys.LOW_WATER_MARK) > settings.get(ServerKeys.HIGH_WATER_MARK)) {
            problem("writeBufferLowWaterMark is above writeBufferHighWaterMark");
        }
        long bytesPerPeer = settings.get(ServerKeys.MAX_BYTES_PER_PEER);
        if (bytesPerPeer > 0 && bytesPerPeer < MIN_BYTES_PER_PEER) {
            problem("maxBytesPerSecondPerPeer=" + bytesPerPeer + " must be at least " + MIN_BYTES_PER_PEER
                    + ", which is less than one read may bring, or 0 for no limit");
        }
        long loss = settings.get(ServerKeys.LOSS_MILLIS);
        if (loss > 0 && loss < MIN_LOSS_MILLIS) {
            problem("lostHostMillis=" + loss + " must be at least " + MIN_LOSS_MILLIS
                    + ", or 0 to leave it to the operating system");
        }
    }

    private void checkAccess(Settings settings) {
        boolean hasFile = !settings.get(ServerKeys.CREDENTIALS_FILE).isEmpty();
        for (ConfigKey<Boolean> key :
                List.of(ServerKeys.CLIENT_SIGNED, ServerKeys.BROKER_SIGNED, ServerKeys.OPERATOR_SIGNED)) {
            if (settings.get(key) && !hasFile) {
                problem(key.name() + "=true needs credentialsFile, the file of the credentials that may sign");
            }
        }
        if (!settings.get(ServerKeys.PEER_ACCESS_KEY).isEmpty() && !hasFile) {
            problem("peerAccessKey needs credentialsFile, which has its secret");
        }
        if (settings.get(ServerKeys.TLS_VERIFY_HOST_NAME) && !settings.get(ServerKeys.TLS_AUTH_SERVER)) {
            problem(
                    "tls.client.verifyHostName=true needs tls.client.authServer=true, because anyone can make a certificate with any name");
        }
        boolean verifies = settings.get(ServerKeys.TLS_AUTH_CLIENT)
                && !settings.get(ServerKeys.TLS_TRUST).isEmpty()
                && !settings.get(ServerKeys.TLS_CLIENT_AUTH).equals("none");
        for (ConfigKey<String> key : List.of(
                ServerKeys.CLIENT_CERTIFICATES, ServerKeys.BROKER_CERTIFICATES, ServerKeys.OPERATOR_CERTIFICATES)) {
            if (!settings.names(key).isEmpty() && !verifies) {
                problem(key.name()
                        + " needs certificates that are verified: set tls.server.need.client.auth to optional"
                        + " or require, tls.server.authClient=true and tls.server.trustCertPath");
            }
        }
        List.of(ServerKeys.CLIENT_ALLOW, ServerKeys.BROKER_ALLOW, ServerKeys.OPERATOR_ALLOW, ServerKeys.PROXY_ALLOW)
                .forEach(key -> checkAddresses(settings, key));
    }

    private void checkAddresses(Settings settings, ConfigKey<String> key) {
        try {
            AddressList unused = settings.addresses(key);
        } catch (IllegalArgumentException wrong) {
            problem(key.name() + ": " + wrong.getMessage());
        }
    }

    /**
     * Reads properties text.
     *
     * @throws IllegalArgumentException when it is malformed
     */
    static Map<String, String> properties(String text) {
        return properties(text, name -> {});
    }

    private static Map<String, String> properties(String text, Consumer<String> replaced) {
        Properties parsed = new Properties() {
            private static final long serialVersionUID = 1;

            @Override
            public synchronized @Nullable Object put(Object name, Object value) {
                Object before = super.put(name, value);
                if (before != null && !before.equals(value)) {
                    replaced.accept(name.toString());
                }
                return before;
            }
        };
        try {
            parsed.load(new StringReader(text));
        } catch (IOException impossible) {
            throw new IllegalStateException("text in memory cannot fail", impossible);
        }
        Map<String, String> entries = new TreeMap<>();
        parsed.stringPropertyNames().forEach(name -> entries.put(name, parsed.getProperty(name)));
        return entries;
    }

    private void entry(String name, String value, String source) {
        if (name.equals(USE_TLS)) {
            set(ServerKeys.TLS_ENABLE, value, USE_TLS + " in " + source);
            return;
        }
        ConfigKey<?> key = catalog.find(name);
        if (key == null) {
            refuseIfSecurityKey(name, value, source);
            if (!SecuritySettings.looksSecret(name)) {
                extras.put(name, value);
            }
            guess(catalog.unknown(name, " in " + source));
            return;
        }
        set(key, value, source);
        boolean isUnused = key.use() == ConfigKey.Use.NONE || key.use() == ConfigKey.Use.HIDDEN;
        // Apache RocketMQ writes all of its keys into the file when one is changed at run time.
        if (isUnused && !get(key).equals(key.defaultValue())) {
            remark("key " + name + " in " + source + " has no effect: " + key.sentence());
        }
    }

    /** As in Apache RocketMQ, the TLS file overrides system properties, except for the keys that it cannot hold. */
    private void tlsFile() {
        Path file = Path.of(get(ServerKeys.TLS_FILE));
        if (!Files.isRegularFile(file)) {
            if (!List.of("", ServerKeys.TLS_FILE.defaultValue()).contains(get(ServerKeys.TLS_FILE))) {
                problem("tls.config.file " + file + " is not a readable file; correct the path, or remove the key");
            }
            return;
        }
        try {
            entriesOf(file).forEach((name, value) -> {
                ConfigKey<?> key = catalog.find(name);
                if (key != null && name.startsWith("tls.") && !NOT_IN_TLS_FILE.contains(key)) {
                    fileEntry(name, value, "file " + file);
                } else if (key != null && SecuritySettings.requiresTls(key, value) && !isDecided(key)) {
                    problem(name + " has no effect in file " + file + ", so plaintext would be used; move it to the -c"
                            + " file, or remove it");
                } else {
                    if (key == null) {
                        refuseIfSecurityKey(name, value, "file " + file);
                    }
                    remark("key [" + Quoted.bounded(name) + "] has no effect in file " + file);
                }
            });
        } catch (IOException | IllegalArgumentException failure) {
            problem("cannot read TLS file " + file + " (" + failure.getClass().getSimpleName() + ")");
        }
    }

    /** Whether another source already decides what this key of the TLS file would set. */
    private boolean isDecided(ConfigKey<?> key) {
        return isSet(key) || get(ServerKeys.TLS_MODE).equals("enforcing");
    }

    private static long metricsPort(long listenPort) {
        if (listenPort == 0) {
            return 0;
        }
        long above = listenPort + METRICS_PORT_OFFSET;
        return above <= MAX_PORT ? above : listenPort - METRICS_PORT_OFFSET;
    }
}
