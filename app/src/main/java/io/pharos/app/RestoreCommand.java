package io.pharos.app;

import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.Terminal;
import io.pharos.app.storage.StorageText;
import io.pharos.base.FileOps;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.ReplicationKeys;
import io.pharos.broker.config.S3Keys;
import io.pharos.broker.config.TierKeys;
import io.pharos.broker.retention.tier.Restore;
import io.pharos.server.config.InvalidConfig;
import io.pharos.store.object.ObjectStore;
import io.pharos.store.object.ObjectStores;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code pharos restore}. It runs without a cluster, on the machine that gets the store. */
@Command(
        mixinStandardHelpOptions = true,
        name = "restore",
        description = "Rebuilds a broker's store from the backup in tiered storage.",
        sortOptions = false)
final class RestoreCommand implements Callable<Integer> {
    private static final String DRILL_NOTE =
            "This is a drill: the copy writes nothing to the tier. Start it with 'pharos standalone --drill DIRECTORY -c FILE'.";

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--from", required = true, paramLabel = "URL", description = "The broker's tieredStoreUrl.")
    private String url = "";

    @Option(
            names = "--data",
            required = true,
            paramLabel = "DIRECTORY",
            description = "The new store; it must be empty or missing.")
    private Path data = Path.of("");

    @Option(
            names = {"-c", "--configFile"},
            paramLabel = "FILE",
            description = "The broker's configuration, for its S3 keys and name servers.")
    private @Nullable Path configFile;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "A setting such as tieredS3Endpoint; wins over the file. Repeatable.")
    private Map<String, String> settings = new HashMap<>();

    @Option(
            names = "--drill",
            description = "Tests the backup: the original broker keeps the tier, and the copy only reads from it.")
    private boolean drill;

    @Option(names = "--force", description = "Takes the tier over although a replica of the group runs.")
    private boolean force;

    @Option(names = "--dry-run", description = "Only checks, and shows what would be restored.")
    private boolean dryRun;

    @Override
    public Integer call() {
        CommandLine line = VersionCommand.lineOf(spec);
        try {
            ObjectStores.checkUrl(url);
        } catch (IllegalArgumentException invalid) {
            throw new CommandLine.ParameterException(line, "--from: " + invalid.getMessage());
        }
        Map<String, String> flags = new HashMap<>(settings);
        flags.put(TierKeys.URL.name(), url);
        flags.put(BrokerKeys.STORE_PATH_ROOT_DIR.name(), data.toString());
        try {
            BrokerConfig config = BrokerCommand.read(configFile, flags, List.of());
            Path root = config.place(BrokerKeys.STORE_PATH_ROOT_DIR);
            requireNoCommitLog(config.place(BrokerKeys.STORE_PATH_COMMIT_LOG), root);
            try (ObjectStore objects = ObjectStores.openExisting(url, S3Keys.settings(config))) {
                if (!drill && !force) {
                    RestoreGuards.requireOwnerIsDown(config, objects);
                }
                if (dryRun) {
                    print(line, config, Restore.preview(objects, root));
                    return ClientCommand.DONE;
                }
                if (drill && Restore.handBack(objects, root)) {
                    line.getOut().println("The tier belongs to its former owner again. " + DRILL_NOTE);
                } else {
                    print(line, config, Restore.run(objects, root, !drill));
                }
            }
            if (drill) {
                RestoreGuards.markAsDrill(root);
            }
            return ClientCommand.DONE;
        } catch (IOException | InvalidConfig failure) {
            String cause =
                    failure instanceof FileSystemException ? failure.toString() : String.valueOf(failure.getMessage());
            line.getErr().println("pharos restore: " + Terminal.safe(cause));
            return ClientCommand.FAILED;
        }
    }

    /** The restore itself checks only the store's root. */
    private static void requireNoCommitLog(Path log, Path root) throws IOException {
        if (!log.startsWith(root)
                && Files.isDirectory(log)
                && !FileOps.system().list(log).isEmpty()) {
            throw new IOException("storePathCommitLog " + log
                    + " is not empty, and nothing was restored; name a new or empty directory");
        }
    }

    private String nextStep(BrokerConfig config, Restore.Result result) {
        if (dryRun) {
            return "Nothing was changed.";
        }
        String region = config.get(ReplicationKeys.MIRROR_REGION);
        if (!drill && !region.isEmpty()) {
            return "This store now owns the tier. Before you start it, run 'pharos replica remove "
                    + result.brokerName()
                    + " --all --controller ADDRESS' for each region. Then start it, run 'pharos mirror promote "
                    + region + " --broker " + result.brokerName()
                    + " --force', and start the other replicas with empty directories.";
        }
        return drill
                ? DRILL_NOTE
                : "This store now owns the tier. Start the other replicas with empty directories, and run 'pharos recover "
                        + result.brokerName() + "'.";
    }

    private void print(CommandLine line, BrokerConfig config, Restore.Result result) {
        List<String> missing = result.settings().missingIn(config);
        if (!missing.isEmpty()) {
            line.getErr()
                    .println("pharos restore: warning: the broker ran with " + Terminal.safe(String.join(", ", missing))
                            + "; check its configuration file before you start it");
        }
        result.warnings()
                .forEach(warning -> line.getErr().println("pharos restore: warning: " + Terminal.safe(warning)));
        Stream.of(
                        (dryRun ? "Would restore" : "Restored") + " broker " + result.brokerName() + " of cluster "
                                + result.cluster() + " into " + data + ".",
                        "Messages and state are those of " + Instant.ofEpochMilli(result.upToMillis())
                                + ". Later changes are not in the backup.",
                        "The messages stay in the tier: " + result.packs() + " objects, "
                                + StorageText.size(result.storedBytes()) + ".",
                        (drill ? "The copy needs" : "Start the broker on this directory with") + " tieredStoreUrl="
                                + url + ".",
                        nextStep(config, result))
                .forEach(text -> line.getOut().println(Terminal.safe(text)));
    }
}
