package io.pharos.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.FileOps;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.store.replica.ReplicaLog;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A whole broker as a slave without a master, so that only the test changes its log. */
final class StateReplica implements AutoCloseable {
    static final String[] SMALL_INDEX = {"maxHashSlotNum", "100", "maxIndexNum", "400"};

    final StateLog state;
    final ReplicaLog log;
    private final Path directory;
    private final Broker broker;

    StateReplica(Path directory, List<String> extraSettings) throws Exception {
        this.directory = directory;
        broker = Broker.start(config(directory, extraSettings), new ManualClock());
        StorageFeature storage = broker.features().feature(StorageFeature.class);
        state = storage.state();
        log = storage.store().log();
    }

    static BrokerConfig config(Path directory, List<String> extraSettings) throws Exception {
        List<String> settings = new ArrayList<>(List.of(SMALL_INDEX));
        settings.addAll(List.of("brokerRole", "SLAVE", "brokerId", "1"));
        settings.addAll(extraSettings);
        return BrokerRig.config(directory, settings.toArray(String[]::new));
    }

    /** Applies the whole log, and returns the directory of an export. */
    Path applyAll() throws IOException {
        log.replicatedTo(log.end());
        assertThat(state.catchUp()).isEqualTo(log.end());
        return export();
    }

    /** Applies a history up to an offset, and returns the directory of an export. */
    Path applyTo(StateHistory history, long offset) throws IOException {
        history.feed(log, offset);
        assertThat(state.catchUp()).isEqualTo(offset);
        return export();
    }

    Path export() throws IOException {
        Path target = Files.createTempDirectory(directory.resolve(".."), "export");
        state.snapshots().export(target);
        return target;
    }

    /** The classes of the broker's modules that are state components. */
    static List<Class<?>> componentClasses() throws Exception {
        List<Class<?>> found = new ArrayList<>();
        for (Class<?> member : List.of(Broker.class, StateLog.class)) {
            Path module = Path.of(
                    member.getProtectionDomain().getCodeSource().getLocation().toURI());
            try (FileSystem jar = Files.isDirectory(module) ? null : FileSystems.newFileSystem(module)) {
                found.addAll(classesIn(jar == null ? module : jar.getPath("/")));
            }
        }
        found.removeIf(
                type -> !StateComponent.class.isAssignableFrom(type) || Modifier.isAbstract(type.getModifiers()));
        return found;
    }

    private static List<Class<?>> classesIn(Path root) throws IOException, ClassNotFoundException {
        List<Class<?>> classes = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root.resolve("io"))) {
            for (Path file : files.toList()) {
                String name = root.relativize(file).toString().replaceAll("[/\\\\]", ".");
                if (name.endsWith(".class")) {
                    classes.add(Class.forName(
                            name.substring(0, name.lastIndexOf('.')), false, Broker.class.getClassLoader()));
                }
            }
        }
        return classes;
    }

    /** The state of each component in an export, without what may differ between equal replicas. */
    static SortedMap<String, String> statesIn(Path export) throws IOException {
        SortedMap<String, String> states = new TreeMap<>();
        for (Path file : FileOps.system().list(export)) {
            String name = file.getFileName().toString();
            if (!name.contains("-")) {
                states.put(name, comparable(name, Files.readAllBytes(file)));
            }
        }
        return states;
    }

    private static String comparable(String component, byte[] bytes) {
        String text = new String(bytes, UTF_8);
        return switch (component) {
            case "topics", "groups" -> text.replaceAll("(?s)\"dataVersion\":\\s*\\{.*?}", "");
            case "creators" ->
                Arrays.stream(text.split("[{,}]")).sorted().toList().toString();
            case "dedup" -> HexFormat.of().formatHex(withoutSeed(bytes));
            default -> HexFormat.of().formatHex(bytes);
        };
    }

    /** Clears the random seed of the hashes, and each table's checksum, which depends on it. */
    private static byte[] withoutSeed(byte[] dedup) {
        Arrays.fill(dedup, 25, 33, (byte) 0);
        for (int table = 37; table < dedup.length; table += 52) {
            Arrays.fill(dedup, table + 36, table + 44, (byte) 0);
        }
        return dedup;
    }

    @Override
    public void close() {
        broker.close();
    }
}
