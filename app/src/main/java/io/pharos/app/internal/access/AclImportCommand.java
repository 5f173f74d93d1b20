package io.pharos.app.internal.access;

import io.pharos.admin.internal.access.AccessAdmin;
import io.pharos.admin.internal.access.BrokerUsers;
import io.pharos.admin.internal.access.UserReplacement;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.app.internal.cli.ClientCommand;
import io.pharos.app.internal.cli.ScopeOptions;
import io.pharos.app.internal.cli.Table;
import io.pharos.broker.access.internal.plain.PlainAcl;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.route.Names;
import java.io.IOException;
import java.nio.ByteBuffer;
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

    @Option(names = "--dry-run", description = "Shows the users and their entries, and creates nothing.")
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
        if (!dryRun) {
            Credential signer = connection().credential();
            return output().outcomes(
                            replace
                                    ? new UserReplacement(admin(), users, signer == null ? "" : signer.accessKey())
                                            .run(scope.get())
                                    : new AccessAdmin(admin()).addAll(scope.get(), users, source != null));
        }
        Map<String, List<String>> rights = new TreeMap<>();
        users.forEach(user -> rights.put(
                user.name(),
                user.user().isSuper()
                        ? List.of("super user")
                        : user.entries().stream().map(AclEntry::toString).toList()));
        return output().report("users", new Partial<>(rights, List.of()), all -> {
            Table table = new Table("USER", "RIGHTS");
            all.forEach((name, entries) ->
                    (entries.isEmpty() ? List.of("none") : entries).forEach(entry -> table.row(name, entry)));
            output().table(table);
        });
    }

    private List<UserDetails> readBroker(String address) {
        String problem = Names.addressProblem(address);
        if (problem != null) {
            throw usage("--from-broker: " + problem);
        }
        return new BrokerUsers(admin(), address).export();
    }

    private List<UserDetails> readFiles() throws IOException {
        if (files.size() == 1 && Files.isRegularFile(files.get(0))) {
            byte[] content = Files.readAllBytes(files.get(0));
            if (content.length > 0 && content[0] == '[') {
                return AdminClient.decode(files.get(0).toString(), ByteBuffer.wrap(content), UserDetails::decodeAll);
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
