package io.pharos.app.cluster;

import io.pharos.admin.internal.cluster.ConfigAdmin;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.order.OrderedStops;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.CommandGroup;
import io.pharos.app.cli.DestructiveCommand;
import io.pharos.app.cli.ScopeOptions;
import io.pharos.app.cli.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs of {@code pharos config}. */
@Command(
        name = "config",
        description = "Reads and changes the configuration of running servers.",
        subcommands = {ConfigCommand.Get.class, ConfigCommand.Update.class})
public final class ConfigCommand extends CommandGroup {
    static final class Servers {
        @Option(names = "--nameserver", description = "The name servers instead of the brokers.")
        private boolean nameServers;

        @Mixin
        private ScopeOptions scope = new ScopeOptions();

        boolean areNameServers() {
            if (nameServers && !scope.get().equals(Scope.ALL)) {
                throw AdminException.invalid("--nameserver excludes --broker and --cluster");
            }
            return nameServers;
        }
    }

    @Command(name = "get", description = "Shows configuration values of all brokers.")
    static final class Get extends ClientCommand {
        @Parameters(paramLabel = "KEY", description = "The keys. Default: all.")
        private List<String> keys = new ArrayList<>();

        @Mixin
        private Servers servers = new Servers();

        @Override
        protected int run() {
            ConfigAdmin configs = new ConfigAdmin(admin());
            return output().report(
                            "servers",
                            servers.areNameServers()
                                    ? configs.ofNameServers(keys)
                                    : configs.ofBrokers(servers.scope.get(), keys),
                            all -> {
                                Table table = new Table("SERVER", "KEY", "VALUE");
                                all.forEach(config -> config.values()
                                        .forEach((key, value) -> table.row(config.server(), key, value)));
                                output().table(table);
                            });
        }
    }

    @Command(
            name = "set",
            description = "Changes configuration values on all brokers of the cluster and reads them back.")
    static final class Update extends DestructiveCommand {
        @Parameters(arity = "1..*", paramLabel = "KEY=VALUE", description = "The changes.")
        private Map<String, String> changes = new LinkedHashMap<>();

        @Mixin
        private Servers servers = new Servers();

        @Override
        protected int run() throws IOException {
            ConfigAdmin configs = new ConfigAdmin(admin());
            boolean nameServers = servers.areNameServers();
            Scope scope = servers.scope.get();
            Partial<List<KeyValues>> current =
                    nameServers ? configs.ofNameServers(changes.keySet()) : configs.ofBrokers(scope, changes.keySet());
            if (!nameServers) {
                Set<String> shown = new HashSet<>();
                admin().onWarning(text -> {
                    if (shown.add(text)) {
                        output().notice("warning: " + text);
                    }
                });
                new OrderedStops(admin()).preview(scope, changes);
            }
            confirm("set " + changes + " on "
                    + current.value().stream().map(KeyValues::server).toList());
            return output().outcomes(
                            nameServers
                                    ? configs.setOnNameServers(changes)
                                    : new OrderedStops(admin()).setOnBrokers(scope, changes));
        }
    }
}
