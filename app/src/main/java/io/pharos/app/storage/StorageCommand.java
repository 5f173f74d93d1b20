package io.pharos.app.storage;

import io.pharos.admin.internal.rpc.Partial;
import io.pharos.admin.internal.storage.StorageAdmin;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.CommandGroup;
import io.pharos.app.cli.ScopeOptions;
import io.pharos.app.cli.Table;
import io.pharos.protocol.internal.storage.GetStorageStatus;
import io.pharos.protocol.internal.storage.VerifyTier;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The verbs of {@code pharos storage}. */
@Command(
        name = "storage",
        description = "Shows what brokers store, and verifies tiered storage.",
        subcommands = {StorageCommand.Status.class, StorageCommand.Verify.class})
public final class StorageCommand extends CommandGroup {

    @Command(name = "status", description = "Shows the size and retention of topics, and the upload lag.")
    static final class Status extends ClientCommand {
        @Option(
                names = {"-t", "--topic"},
                paramLabel = "TOPIC",
                description = "Shows only this topic.")
        private @Nullable String topic;

        @Option(
                names = "--limit",
                paramLabel = "N",
                description = "The largest topics to list per broker. Default: 50.")
        private int limit = 50;

        @Mixin
        private ScopeOptions scope = new ScopeOptions();

        @Override
        protected int run() {
            if (limit < 0 || limit > GetStorageStatus.MAX_TOPICS) {
                throw usage("--limit must be 0 to " + GetStorageStatus.MAX_TOPICS);
            }
            if (topic != null) {
                new TopicAdmin(admin()).requireExists(topic);
            }
            return output().report(
                            "brokers",
                            new StorageAdmin(admin()).status(scope.get(), topic, limit),
                            all -> StorageText.print(output(), all));
        }
    }

    @Command(
            name = "verify",
            description = "Checks that tiered storage has every object of the catalog. Changes nothing.")
    static final class Verify extends ClientCommand {
        @Option(
                names = "--deep",
                description = "Reads every object and checks its checksums. Raise --timeout for a large tier.")
        private boolean deep;

        @Mixin
        private ScopeOptions scope = new ScopeOptions();

        @Override
        protected int run() {
            Partial<List<StorageAdmin.Verification>> found = new StorageAdmin(admin()).verify(scope.get(), deep);
            if (found.failures().isEmpty() && found.value().stream().allMatch(broker -> broker.result() == null)) {
                return fail("no broker has tiered storage; set tieredStoreUrl");
            }
            int code = output().report("brokers", found, this::print);
            return found.value().stream().allMatch(StorageAdmin.Verification::isIntact)
                    ? code
                    : fail(
                            "objects are missing or corrupt, and consumers wait at their messages; put the objects back from a copy");
        }

        private void print(List<StorageAdmin.Verification> all) {
            Table table = new Table("BROKER", "OBJECTS", "SIZE", "MISSING", "CORRUPT", "STRAY");
            List<String> examples = new ArrayList<>();
            for (StorageAdmin.Verification broker : all) {
                VerifyTier.Answer result = broker.result();
                if (result == null) {
                    table.row(broker.broker(), null, null, null, null, null);
                } else {
                    table.row(
                            broker.broker(),
                            result.objects(),
                            StorageText.size(result.bytes()),
                            result.missing(),
                            result.corrupt(),
                            result.strays());
                    result.examples().forEach(example -> examples.add(broker.broker() + ": " + example));
                }
            }
            output().table(table);
            examples.forEach(output()::line);
        }
    }
}
