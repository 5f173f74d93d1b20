package io.pharos.app.internal.cluster;

import io.pharos.admin.internal.cluster.ClusterAdmin;
import io.pharos.app.internal.cli.ClientCommand;
import io.pharos.app.internal.cli.Table;
import io.pharos.app.internal.cli.Times;
import picocli.CommandLine.Command;

/** {@code pharos cluster}. */
@Command(name = "cluster", description = "Shows the name servers and brokers.")
public final class ClusterCommand extends ClientCommand {
    @Override
    protected int run() {
        return output().report("cluster", new ClusterAdmin(admin()).overview(), this::print);
    }

    private void print(ClusterAdmin.Overview overview) {
        Table nameServers = new Table("NAME-SERVER", "STATUS", "BROKERS");
        overview.nameServers()
                .forEach(server -> nameServers.row(
                        server.address(), server.brokers() == null ? "FAILED" : "up", server.brokers()));
        Table brokers = new Table(
                "CLUSTER", "BROKER", "ADDRESS", "STATUS", "VERSION", "UPTIME", "IN/S", "OUT/S", "DISK%", "SLAVES");
        for (ClusterAdmin.BrokerStatus broker : overview.brokers()) {
            ClusterAdmin.BrokerStats stats = broker.stats();
            if (stats == null) {
                brokers.row(
                        broker.cluster(),
                        broker.name(),
                        broker.address(),
                        "FAILED",
                        null,
                        null,
                        null,
                        null,
                        null,
                        broker.slaves());
            } else {
                brokers.row(
                        broker.cluster(),
                        broker.name(),
                        broker.address(),
                        stats.permission() + (broker.fenced() ? ",fenced" : ""),
                        stats.version(),
                        Times.format(stats.uptimeSeconds()),
                        stats.inPerSecond(),
                        stats.outPerSecond(),
                        stats.diskPercent(),
                        broker.slaves());
            }
        }
        output().table(nameServers);
        output().line("");
        output().table(brokers);
    }
}
