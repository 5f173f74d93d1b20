package io.pharos.app.cluster;

import io.pharos.admin.internal.cluster.KvAdmin;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.CommandGroup;
import io.pharos.app.cli.DestructiveCommand;
import io.pharos.app.cli.Output;
import io.pharos.app.cli.Table;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The verbs of {@code pharos kv}. */
@Command(
        name = "kv",
        description = "Reads and changes the key-value store of every name server.",
        subcommands = {KvCommand.Get.class, KvCommand.Put.class, KvCommand.Delete.class, KvCommand.ListAll.class})
public final class KvCommand extends CommandGroup {
    static final class Key {
        @Parameters(index = "0", paramLabel = "NAMESPACE", description = "The namespace.")
        private String namespace = "";

        @Parameters(index = "1", paramLabel = "KEY", description = "The key.")
        private String name = "";
    }

    @Command(name = "get", description = "Prints a value. Fails if the name servers disagree.")
    static final class Get extends ClientCommand {
        @Mixin
        private Key key = new Key();

        @Override
        protected int run() {
            Partial<List<KvAdmin.Entry>> found = new KvAdmin(admin()).get(key.namespace, key.name);
            if (found.value().stream().map(KvAdmin.Entry::value).distinct().count() == 1) {
                return output().report(
                                "entries",
                                found,
                                entries -> output().line(
                                                String.valueOf(entries.get(0).value())));
            }
            report(output(), found);
            return fail("the name servers disagree; store the right value with 'pharos kv put'");
        }
    }

    @Command(name = "put", aliases = "set", description = "Stores a value.")
    static final class Put extends ClientCommand {
        @Parameters(index = "0", paramLabel = "NAMESPACE", description = "The namespace.")
        private String namespace = "";

        @Parameters(index = "1", paramLabel = "KEY", description = "The key.")
        private String key = "";

        @Parameters(index = "2", paramLabel = "VALUE", description = "The value.")
        private String value = "";

        @Override
        protected int run() {
            return output().outcomes(new KvAdmin(admin()).put(namespace, key, value));
        }
    }

    @Command(name = "delete", description = "Deletes a key.")
    static final class Delete extends DestructiveCommand {
        @Mixin
        private Key key = new Key();

        @Override
        protected int run() throws IOException {
            Supplier<List<Outcome>> deletion = new KvAdmin(admin()).planDeletion(key.namespace, key.name);
            confirm("delete " + key.name + " from " + key.namespace + " on "
                    + admin().nameServers().size() + " name servers");
            return output().outcomes(deletion.get());
        }
    }

    @Command(name = "list", description = "Lists the keys and values of a namespace.")
    static final class ListAll extends ClientCommand {
        @Parameters(paramLabel = "NAMESPACE", description = "The namespace, such as ORDER_TOPIC_CONFIG.")
        private String namespace = "";

        @Override
        protected int run() {
            return report(output(), new KvAdmin(admin()).list(namespace));
        }
    }

    private static int report(Output out, Partial<List<KvAdmin.Entry>> found) {
        return out.report("entries", found, entries -> {
            Table table = new Table("KEY", "NAME-SERVER", "VALUE");
            entries.forEach(entry -> table.row(entry.key(), entry.nameServer(), entry.value()));
            out.table(table);
        });
    }
}
