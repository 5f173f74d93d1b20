package io.pharos.app.cluster;

import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.cluster.FenceAdmin;
import io.pharos.admin.internal.order.OrderedStops;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.CommandGroup;
import io.pharos.app.cli.DestructiveCommand;
import io.pharos.app.cli.Table;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs of {@code pharos fence}. */
@Command(
        name = "fence",
        description = "Stops and resumes writes to a broker or topic, on every name server.",
        subcommands = {FenceCommand.Put.class, FenceCommand.Lift.class, FenceCommand.ListAll.class})
public final class FenceCommand extends CommandGroup {
    static final class Target {
        @Parameters(
                arity = "0..1",
                paramLabel = "BROKER",
                description = "The broker. Default: all brokers of the topic.")
        private @Nullable String broker;

        @Option(
                names = {"-t", "--topic"},
                paramLabel = "TOPIC",
                description = "The topic. Default: all topics of the broker.")
        private @Nullable String topic;
    }

    @Command(name = "set", description = "Makes routes read-only until the fence is lifted or expires.")
    static final class Put extends DestructiveCommand {
        @Mixin
        private Target target = new Target();

        @Option(names = "--reason", paramLabel = "TEXT", description = "Shown by 'fence list', 'explain' and 'doctor'.")
        private String reason = "maintenance";

        @Option(names = "--for", paramLabel = "DURATION", description = "Expires after this time. Default: never.")
        private @Nullable Duration lifetime;

        @Override
        protected int run() throws IOException {
            FenceAdmin.checkTarget(target.broker, target.topic);
            confirm("stop writes to " + requireNonNullElse(target.topic, "all topics") + " on "
                    + requireNonNullElse(target.broker, "all brokers"));
            return output().outcomes(new OrderedStops(admin()).setFence(target.broker, target.topic, reason, lifetime));
        }
    }

    @Command(name = "lift", description = "Lifts a fence.")
    static final class Lift extends ClientCommand {
        @Mixin
        private Target target = new Target();

        @Override
        protected int run() {
            return output().outcomes(new OrderedStops(admin()).liftFence(target.broker, target.topic));
        }
    }

    @Command(name = "list", description = "Lists the fences of every name server.")
    static final class ListAll extends ClientCommand {
        @Override
        protected int run() {
            return output().report("fences", new FenceAdmin(admin()).list(admin().nameServers()), fences -> {
                Table table = new Table("NAME-SERVER", "BROKER", "TOPIC", "SINCE", "EXPIRES", "BY", "REASON");
                fences.forEach(fence -> table.row(
                        fence.nameServer(),
                        requireNonNullElse(fence.broker(), "*"),
                        requireNonNullElse(fence.topic(), "*"),
                        fence.since(),
                        Objects.toString(fence.expires(), "never"),
                        fence.by(),
                        fence.reason()));
                output().table(table);
            });
        }
    }
}
