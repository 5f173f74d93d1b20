package io.pharos.app.access;

import io.pharos.admin.internal.access.AccessAdmin;
import io.pharos.admin.internal.access.BrokerUsers;
import io.pharos.admin.internal.access.UserReplacement;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.ScopeOptions;
import io.pharos.app.cli.Table;
import io.pharos.broker.state.access.PlainAcl;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.route.Names;
import io.pharos.server.text.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos acl import}. */
@Command(
        name = "import",
        description =
                "Creates users from ACL 1.0 files, an export or a running broker. Existing users stay as they are.")
final class AclImportCommand extends ClientCommand {
    @Parameters(
            arity = "0..*",
            paramLabel = "FILE",
            description = "A file such as plain_acl.yml, or one of 'pharos acl export'.")
    private List<Path> files = new ArrayList<>();

    @Option(
            names = "--from-broker",
            paramLabel = "HOST:PORT",
            description = "A broker with ACL 2.0. --credentials must be a super user there too.")
    private @Nullable String source;

    @Option(
            names = "--dry-run",
            description = "Shows the users, their entries and what --replace would delete. Changes nothing.")
    private boolean dryRun;

    @Option(
            names = "--replace",
            description =
                    "Makes them the only users of the --broker: changes those that differ, and deletes all others.")
    private boolean replace;

    @Mixin
    private ScopeOptions scope = new ScopeOptions();

    @Override
    protected int run() throws IOException {
        if (files.isEmpty() == (source == null)) {
            throw usage("give ACL 1.0 files, or --from-broker");
        }
        if (replace && scope.get().brokers().isEmpty()) {
            throw usage("--replace needs --broker");
        }
        List<UserDetails> users = source == null ? readFiles() : readBroker(source);
        if (users.isEmpty()) {
            return fail(
                    source == null
                            ? "the files have no accounts"
                            : source + " has no users; for ACL 1.0, import its plain_acl.yml");
        }
        if (!replace) {
            return dryRun
                    ? preview(users, new Partial<>(List.of(), List.of()))
                    : output().outcomes(new AccessAdmin(admin()).addAll(scope.get(), users, source != null));
        }
        Credential signer = connection().credential();
        UserReplacement replacement = new UserReplacement(admin(), users, signer == null ? "" : signer.accessKey());
        return dryRun
                ? preview(users, replacement.removals(scope.get()))
                : output().outcomes(replacement.run(scope.get()));
    }

    private int preview(List<UserDetails> users, Partial<List<UserReplacement.Removal>> removals) {
        Map<String, List<String>> rights = new TreeMap<>();
        users.forEach(user -> rights.put(
                user.name(),
                user.user().isSuper()
                        ? List.of("super user")
                        : user.entries().stream().map(AclEntry::toString).toList()));
        if (output().isJson()) {
            Map<String, Object> result = new TreeMap<>(Map.of("users", rights, "failures", removals.failures()));
            if (replace) {
                result.put("removals", removals.value());
            }
            output().json(result);
        } else {
            Table table = new Table("USER", "RIGHTS");
            rights.forEach((name, entries) ->
                    (entries.isEmpty() ? List.of("none") : entries).forEach(entry -> table.row(name, entry)));
            output().table(table);
            removals.value().forEach(removal -> output().line(removal.describe()));
        }
        return output().missing(removals.failures());
    }

    private List<UserDetails> readBroker(String address) {
        String problem = Names.addressProblem(address);
        if (problem != null) {
            throw usage("--from-broker: " + problem);
        }
        return new BrokerUsers(admin(), address).export();
    }

    private List<UserDetails> readFiles() throws IOException {
        for (Path file : files) {
            String text = Files.isRegularFile(file) ? TextFiles.read(file) : "";
            if (ExportedUsers.matches(text)) {
                if (files.size() > 1) {
                    throw usage(file + " is an export; import it alone");
                }
                return ExportedUsers.parse(file, text);
            }
        }
        PlainAcl acl = PlainAcl.read(files);
        acl.warnings().forEach(output()::notice);
        if (acl.hasAddressLists()) {
            output().notice(
                            "address lists are not imported: callers at those addresses must sign, and have only their account's rights");
        }
        return acl.users();
    }
}
