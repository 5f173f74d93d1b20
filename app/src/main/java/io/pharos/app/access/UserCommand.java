package io.pharos.app.access;

import io.pharos.admin.internal.access.AccessAdmin;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.CommandGroup;
import io.pharos.app.cli.DestructiveCommand;
import io.pharos.app.cli.ScopeOptions;
import io.pharos.app.cli.Table;
import io.pharos.protocol.internal.access.RotateSecret;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs of {@code pharos user}. */
@Command(
        name = "user",
        description = "Manages the users of every broker group.",
        subcommands = {
            UserCommand.ListAll.class,
            UserCommand.Create.class,
            UserCommand.Update.class,
            UserCommand.Rotate.class,
            UserCommand.Delete.class
        })
public final class UserCommand extends CommandGroup {
    static final class Target {
        @Parameters(index = "0", paramLabel = "USER", description = "The user's name, which is its access key.")
        private String name = "";

        @Mixin
        private ScopeOptions scope = new ScopeOptions();
    }

    @Command(name = "list", description = "Lists the users. One on which groups differ has several lines.")
    static final class ListAll extends ClientCommand {
        @Mixin
        private ScopeOptions scope = new ScopeOptions();

        @Override
        protected int run() {
            return output().report("users", new AccessAdmin(admin()).users(scope.get()), users -> {
                Table table = new Table("USER", "TYPE", "ENABLED", "ENTRIES", "SOURCE", "OLD-SECRET-UNTIL", "BROKERS");
                users.forEach(user -> table.row(
                        user.name(),
                        user.superUser() ? "super" : "normal",
                        user.enabled(),
                        user.entries().size(),
                        user.source(),
                        user.previousSecretUntil(),
                        user.brokers()));
                output().table(table);
            });
        }
    }

    @Command(name = "create", description = "Creates a user, which has no rights yet.")
    static final class Create extends ClientCommand {
        @Mixin
        private Target user = new Target();

        @Mixin
        private SecretOptions secret = new SecretOptions();

        @Option(names = "--super", description = "The user may do everything, except to replicate.")
        private boolean superUser;

        @Override
        protected int run() throws IOException {
            return secret.apply(
                    user.name,
                    environment(),
                    output(),
                    text -> new AccessAdmin(admin()).create(user.scope.get(), user.name, text, superUser));
        }
    }

    @Command(name = "update", description = "Enables or disables a user, or changes its type.")
    static final class Update extends ClientCommand {
        @Mixin
        private Target user = new Target();

        @Option(names = "--enable", description = "Lets the user sign in again.")
        private boolean enable;

        @Option(names = "--disable", description = "Denies the user everything, and keeps its entries.")
        private boolean disable;

        @Option(names = "--super", description = "Makes it a super user.")
        private boolean superUser;

        @Option(names = "--normal", description = "Makes it a normal user.")
        private boolean normal;

        @Override
        protected int run() {
            if ((enable && disable) || (superUser && normal) || !(enable || disable || superUser || normal)) {
                throw usage("give --enable or --disable, --super or --normal, or one of each");
            }
            return output().outcomes(new AccessAdmin(admin())
                    .update(
                            user.scope.get(),
                            user.name,
                            (superUser || normal) ? (Boolean) superUser : null,
                            (enable || disable) ? (Boolean) enable : null));
        }
    }

    @Command(name = "rotate", description = "Gives a user a new secret, and accepts the previous one for a while.")
    static final class Rotate extends ClientCommand {
        @Mixin
        private Target user = new Target();

        @Mixin
        private SecretOptions secret = new SecretOptions();

        @Option(
                names = "--overlap",
                paramLabel = "DURATION",
                description = "How long the previous secret stays valid; 0s ends it at once. Default: 24h.")
        private Duration overlap = Duration.ofDays(1);

        @Override
        protected int run() throws IOException {
            if (overlap.toMillis() > RotateSecret.MAX_OVERLAP_MILLIS) {
                throw usage("--overlap may be at most 365d");
            }
            return secret.apply(
                    user.name,
                    environment(),
                    output(),
                    text -> new AccessAdmin(admin()).rotate(user.scope.get(), user.name, text, overlap));
        }
    }

    @Command(name = "delete", description = "Deletes a user and its entries.")
    static final class Delete extends DestructiveCommand {
        @Mixin
        private Target user = new Target();

        @Override
        protected int run() throws IOException {
            confirm("delete user " + user.name + " and its entries");
            return output().outcomes(new AccessAdmin(admin()).delete(user.scope.get(), user.name));
        }
    }
}
