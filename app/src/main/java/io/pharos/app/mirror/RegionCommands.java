package io.pharos.app.mirror;

import io.pharos.admin.internal.mirror.Mirror;
import io.pharos.admin.internal.mirror.Promotion;
import io.pharos.admin.internal.mirror.RegionChanges;
import io.pharos.admin.internal.mirror.StandbyCheck;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.DestructiveCommand;
import io.pharos.app.cli.Output;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos mirror switch} and {@code pharos mirror promote}. Both check every group before they change one. */
final class RegionCommands {
    private RegionCommands() {}

    /** The options of both. */
    static final class Selection {
        @Option(names = "--broker", paramLabel = "NAME", description = "Only this broker group. Default: all.")
        @Nullable
        String broker;

        @Option(names = "--dry-run", description = "Only checks, and changes nothing.")
        boolean dryRun;

        @Option(
                names = "--wait",
                paramLabel = "DURATION",
                description = "How long to wait for each new master. Default: 1m.")
        Duration wait = Duration.ofMinutes(1);
    }

    /** A script that stops the old region next must not take a missed group for a moved one. */
    private static boolean isComplete(Partial<List<Mirror>> found, Output output) {
        found.failures()
                .forEach(missed ->
                        output.notice("incomplete, " + missed.target() + " was left out; start its brokers and"
                                + " run the command again, or go on without it: 'pharos broker remove "
                                + missed.target() + "'"));
        return found.failures().isEmpty();
    }

    private static void print(Output output, RegionChanges.Result result) {
        output.line("Region " + result.region() + (result.changed() ? " is now" : " was already") + " active for "
                + result.broker() + ". Its master is " + result.master() + ", in epoch " + result.epoch() + ".");
    }

    @Command(
            name = "switch",
            description = "Makes another region the active one, without losing a message.",
            footer =
                    "The master holds sends during the switch and then relays them, so none fails. The command can be repeated.")
    static final class Switch extends ClientCommand {
        @Option(
                names = "--to",
                required = true,
                paramLabel = "REGION",
                description = "The mirrorRegion of the standbys.")
        private String region = "";

        @Mixin
        private Selection selection = new Selection();

        @Override
        protected int run() throws InterruptedException {
            RegionChanges changes = new RegionChanges(admin(), selection.wait);
            Partial<List<Mirror>> found = MirrorCommand.find(admin(), selection.broker, output());
            List<Mirror> groups = found.value();
            groups.forEach(group -> changes.checkSwitch(group, region));
            if (selection.broker == null) {
                warnOfUnmirrored(found);
            }
            List<RegionChanges.Result> results = new ArrayList<>();
            for (Mirror group : groups) {
                if (selection.dryRun) {
                    output().line(group.name() + (group.isActive(region) ? " is already in" : " can switch to")
                            + " region " + region + ".");
                } else {
                    RegionChanges.Result result = changes.switchTo(group, region);
                    results.add(result);
                    print(output(), result);
                }
            }
            if (output().isJson()) {
                output().json(Map.of("switched", results));
            }
            return isComplete(found, output()) ? DONE : FAILED;
        }

        private void warnOfUnmirrored(Partial<List<Mirror>> found) {
            Set<String> others = new TreeSet<>(members().registered());
            found.value().forEach(group -> others.remove(group.name()));
            found.failures().forEach(missed -> others.remove(missed.target()));
            others.forEach(
                    name -> output().notice("warning: " + name + " has no mirrorRegion, so it stays where it is"));
        }
    }

    @Command(
            name = "promote",
            description = "Makes a region the active one after the other is lost. Shows what is lost, and asks.",
            footer =
                    "When the other region returns, it becomes the standby and keeps its unsent messages for 'pharos mirror recover'.")
    static final class Promote extends DestructiveCommand {
        @Parameters(index = "0", paramLabel = "REGION", description = "The mirrorRegion that has survived.")
        private String region = "";

        @Option(
                names = "--force",
                description = "Overrides a promotion that the other region may have had while this one was down.")
        private boolean force;

        @Mixin
        private Selection selection = new Selection();

        @Override
        protected int run() throws IOException {
            Partial<List<Mirror>> found = MirrorCommand.find(admin(), selection.broker, output());
            List<Mirror> groups = found.value();
            List<Promotion> previews = Promotion.previewAll(groups, region, force);
            previews.forEach(this::show);
            previews.stream()
                    .filter(Promotion::needed)
                    .flatMap(preview -> new StandbyCheck(admin(), groups.get(previews.indexOf(preview)))
                            .examine(preview.address()).stream())
                    .forEach(problem -> output().notice("warning: " + problem));
            List<RegionChanges.Result> results = new ArrayList<>();
            if (!selection.dryRun) {
                if (previews.stream().anyMatch(Promotion::needed)) {
                    confirm("promote region " + region + " and go on without the messages that it lacks");
                }
                RegionChanges changes = new RegionChanges(admin(), selection.wait);
                // One group that cannot serve yet must not keep the others down.
                Partial<Map<Promotion, RegionChanges.Result>> promoted = admin().gather(
                                previews, preview -> promote(changes, groups.get(previews.indexOf(preview)), preview));
                results.addAll(promoted.value().values());
                results.forEach(result -> print(output(), result));
                promoted.failures().forEach(failure -> output().notice(failure.detail()));
            }
            if (output().isJson()) {
                output().json(new TreeMap<>(Map.of("previews", previews, "promoted", results)));
            }
            return isComplete(found, output()) && (selection.dryRun || results.size() == groups.size()) ? DONE : FAILED;
        }

        private static RegionChanges.Result promote(RegionChanges changes, Mirror group, Promotion preview) {
            try {
                return changes.promote(group, preview);
            } catch (InterruptedException interrupted) {
                throw AdminException.interrupted();
            }
        }

        private void show(Promotion preview) {
            output().line(
                            preview.needed()
                                    ? "Replica " + preview.replica() + " at " + preview.address()
                                            + " would become the master of " + preview.broker() + "."
                                    : preview.broker() + " is already in region " + region + ".");
            preview.consequences().forEach(sentence -> output().line("  " + sentence));
        }
    }
}
