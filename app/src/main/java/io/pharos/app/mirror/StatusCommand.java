package io.pharos.app.mirror;

import io.pharos.admin.internal.mirror.Mirror;
import io.pharos.admin.internal.mirror.MirrorSearch;
import io.pharos.admin.internal.mirror.MirrorSummary;
import io.pharos.admin.internal.mirror.Promotion;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.Table;
import io.pharos.protocol.internal.mirror.GetMirrorStatus;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code pharos mirror status}. */
@Command(
        name = "status",
        description = "Shows each group's active region, and how far its standbys lag.",
        footer = "A group's lag is that of its best standby: what a promotion would lose now.")
final class StatusCommand extends ClientCommand {
    @Option(names = "--broker", paramLabel = "NAME", description = "Only this broker group.")
    private @Nullable String broker;

    @Override
    protected int run() {
        Partial<List<Mirror>> all = MirrorSearch.everywhere(admin(), broker);
        if (all.value().isEmpty()) {
            MirrorCommand.warn(all, output());
        }
        List<Mirror> selected = MirrorCommand.select(all.value(), broker);
        selected.stream()
                .filter(Mirror::isSuperseded)
                .forEach(group -> output().notice("warning: for " + group.name() + ", " + Promotion.SUPERSEDED));
        List<MirrorSummary> groups = selected.stream().map(MirrorSummary::of).toList();
        return output().report("mirrors", new Partial<>(groups, all.failures()), this::print);
    }

    private void print(List<MirrorSummary> groups) {
        Table summary = new Table("GROUP", "ACTIVE-REGION", "TERM", "MOVING-TO", "LAG-SECONDS", "LAG-BYTES");
        Table replicas = new Table(
                "GROUP", "REGION", "ROLE", "ADDRESS", "LOG-END", "LAG-SECONDS", "LAG-BYTES", "SAVED-BYTES", "PROBLEM");
        for (MirrorSummary group : groups) {
            summary.row(
                    group.broker(),
                    group.activeRegion(),
                    group.term(),
                    group.movingTo(),
                    group.lagSeconds(),
                    group.lagBytes());
            for (MirrorSummary.Replica replica : group.replicas()) {
                GetMirrorStatus.Role role = replica.role();
                replicas.row(
                        group.broker(),
                        replica.region(),
                        role == null ? "DOWN" : role.name().toLowerCase(Locale.ROOT),
                        replica.address(),
                        replica.logEnd(),
                        replica.lagSeconds(),
                        replica.lagBytes(),
                        role == null ? null : replica.savedTailBytes(),
                        replica.problem());
            }
        }
        output().table(summary);
        output().line("");
        output().table(replicas);
    }
}
