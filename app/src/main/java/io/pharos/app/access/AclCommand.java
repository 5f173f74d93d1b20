package io.pharos.app.access;

import io.pharos.admin.internal.access.AccessAdmin;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.CommandGroup;
import io.pharos.app.cli.DestructiveCommand;
import io.pharos.app.cli.ScopeOptions;
import io.pharos.app.cli.Table;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AclResource;
import io.pharos.protocol.internal.access.CheckAccess;
import io.pharos.remoting.access.AddressList;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs of {@code pharos acl}. */
@Command(
        name = "acl",
        description = "Manages and explains the rights of users.",
        subcommands = {
            AclCommand.ListAll.class,
            AclCommand.Grant.class,
            AclCommand.Deny.class,
            AclCommand.Revoke.class,
            AclCommand.Check.class,
            AclCommand.Denials.class,
            AclExportCommand.class,
            AclImportCommand.class
        })
public final class AclCommand extends CommandGroup {
    private static final String RESOURCE = "Such as Topic:orders, 'Topic:shop-*', Group:billing, Cluster:NAME or '*'.";
    private static final String DEFAULT = "Uses the default policy, which applies only where no custom entry matches.";

    private static <T> T parsed(Supplier<T> parse) {
        try {
            return parse.get();
        } catch (IllegalArgumentException invalid) {
            throw AdminException.invalid(String.valueOf(invalid.getMessage()));
        }
    }

    private static AclEntry.Policy policy(boolean fallback) {
        return fallback ? AclEntry.Policy.DEFAULT : AclEntry.Policy.CUSTOM;
    }

    @Command(name = "list", description = "Lists the entries of all users, or of one.")
    static final class ListAll extends ClientCommand {
        @Parameters(arity = "0..1", paramLabel = "USER", description = "Only this user.")
        private @Nullable String name;

        @Mixin
        private ScopeOptions scope = new ScopeOptions();

        @Override
        protected int run() {
            Partial<List<AccessAdmin.User>> all = new AccessAdmin(admin()).users(scope.get());
            Partial<List<AccessAdmin.User>> found = all.map(users -> users.stream()
                    .filter(user -> name == null || user.name().equals(name))
                    .toList());
            if (name != null && found.value().isEmpty()) {
                all.requireComplete();
                throw AdminException.notFound(
                        "user",
                        name,
                        all.value().stream().map(AccessAdmin.User::name).toList(),
                        "see 'pharos user list'");
            }
            return output().report("users", found, users -> {
                Table table = new Table("USER", "DECISION", "ACTIONS", "RESOURCE", "FROM", "POLICY", "BROKERS");
                users.forEach(user -> user.entries()
                        .forEach(entry -> table.row(
                                user.name(),
                                entry.decision(),
                                entry.actions(),
                                entry.resource(),
                                entry.sourceIps(),
                                entry.policy(),
                                user.brokers())));
                output().table(table);
            });
        }
    }

    /** The arguments of a grant or a denial. */
    static final class Entries {
        @Parameters(index = "0", paramLabel = "USER", description = "The user.")
        private String user = "";

        @Parameters(
                index = "1",
                paramLabel = "ACTIONS",
                description = "Pub, Sub, Create, Update, Delete, Get, List or All, separated by commas.")
        private String actions = "";

        @Parameters(index = "2..*", arity = "1..*", paramLabel = "RESOURCE", description = RESOURCE)
        private List<String> resources = new ArrayList<>();

        @Option(
                names = "--from",
                split = ",",
                paramLabel = "ADDRESS",
                description = "Only for these addresses or CIDR ranges.")
        private List<String> sourceIps = new ArrayList<>();

        @Option(names = "--default", description = DEFAULT)
        private boolean fallback;

        @Mixin
        private ScopeOptions scope = new ScopeOptions();

        List<AclEntry> parse(boolean allow) {
            if (sourceIps.stream().anyMatch(String::isBlank)) {
                throw AdminException.invalid("--from has an empty address");
            }
            AddressList unused = parsed(() -> AddressList.parse(String.join(",", sourceIps)));
            return parsed(() -> resources.stream()
                    .map(resource -> new AclEntry(
                                    policy(fallback),
                                    AclResource.parse(resource),
                                    Stream.of(actions.split(",", -1))
                                            .map(AclAction::parse)
                                            .collect(Collectors.toSet()),
                                    sourceIps,
                                    allow)
                            .requireEffective())
                    .toList());
        }
    }

    /** Adds entries, and asks before one replaces another. */
    abstract static class Put extends DestructiveCommand {
        @Mixin
        private Entries entries = new Entries();

        final int put(boolean allow) throws IOException {
            List<AclEntry> added = entries.parse(allow);
            AccessAdmin access = new AccessAdmin(admin());
            List<AclEntry> replaced = access.replacedBy(entries.scope.get(), entries.user, added);
            if (!replaced.isEmpty()) {
                confirm("replace " + replaced + ", because a user has one entry for a resource");
            }
            return output().outcomes(access.put(entries.scope.get(), entries.user, added));
        }
    }

    @Command(name = "grant", description = "Allows a user actions on resources.")
    static final class Grant extends Put {
        @Override
        protected int run() throws IOException {
            return put(true);
        }
    }

    @Command(name = "deny", description = "Denies a user actions that a wider entry allows.")
    static final class Deny extends Put {
        @Override
        protected int run() throws IOException {
            return put(false);
        }
    }

    @Command(name = "revoke", description = "Removes a user's entry for a resource, whether it allows or denies.")
    static final class Revoke extends ClientCommand {
        @Parameters(index = "0", paramLabel = "USER", description = "The user.")
        private String user = "";

        @Parameters(index = "1", paramLabel = "RESOURCE", description = "The resource as 'pharos acl list' shows it.")
        private String resource = "";

        @Option(names = "--default", description = DEFAULT)
        private boolean fallback;

        @Mixin
        private ScopeOptions scope = new ScopeOptions();

        @Override
        protected int run() {
            return output().outcomes(new AccessAdmin(admin())
                    .revoke(scope.get(), user, policy(fallback), parsed(() -> AclResource.parse(resource))));
        }
    }

    @Command(
            name = "check",
            description = "Names the entry that decides on an action. Exits with 1 if any group denies it.")
    static final class Check extends ClientCommand {
        @Parameters(index = "0", paramLabel = "USER", description = "The user.")
        private String user = "";

        @Parameters(index = "1", paramLabel = "ACTION", description = "Pub, Sub, Create, Update, Delete, Get or List.")
        private String action = "";

        @Parameters(index = "2", paramLabel = "RESOURCE", description = RESOURCE)
        private String resource = "";

        @Option(
                names = "--from",
                paramLabel = "ADDRESS",
                description = "The user's IP address. Default: that of this command.")
        private @Nullable String sourceIp;

        @Mixin
        private ScopeOptions scope = new ScopeOptions();

        @Override
        protected int run() {
            CheckAccess request =
                    parsed(() -> new CheckAccess(user, AclAction.parse(action), AclResource.parse(resource), sourceIp));
            Partial<List<AccessAdmin.Decision>> decisions = new AccessAdmin(admin()).check(scope.get(), request);
            int code = output().report("decisions", decisions, all -> {
                Table table = new Table("BROKER", "DECISION", "REASON");
                all.forEach(each -> table.row(each.broker(), each.allowed() ? "allow" : "deny", each.reason()));
                output().table(table);
            });
            return !decisions.value().isEmpty() && decisions.value().stream().allMatch(AccessAdmin.Decision::allowed)
                    ? code
                    : FAILED;
        }
    }

    @Command(name = "denials", description = "Lists who was denied what, or would have been without accessReportOnly.")
    static final class Denials extends ClientCommand {
        @Option(
                names = "--since",
                paramLabel = "TIME",
                description = "Only those seen since then, such as 15m. Default: each broker's start.")
        private Instant since = Instant.EPOCH;

        @Mixin
        private ScopeOptions scope = new ScopeOptions();

        @Override
        protected int run() {
            Partial<List<AccessAdmin.Denial>> denials = new AccessAdmin(admin())
                    .denials(scope.get())
                    .map(all -> all.stream()
                            .filter(denial -> !denial.last().isBefore(since))
                            .toList());
            return output().report("denials", denials, all -> {
                Table table = new Table("USER", "HOST", "NEEDS", "RESOURCE", "COUNT", "LAST", "SERVED", "REASON");
                all.forEach(each -> table.row(
                        orNull(each.user()),
                        each.host(),
                        orNull(each.actions()),
                        orNull(each.resource()),
                        each.count(),
                        each.last().truncatedTo(ChronoUnit.SECONDS),
                        each.served(),
                        each.reason()));
                output().table(table);
            });
        }

        private static @Nullable String orNull(String text) {
            return text.isEmpty() ? null : text;
        }
    }
}
