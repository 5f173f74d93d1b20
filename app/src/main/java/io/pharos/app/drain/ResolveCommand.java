package io.pharos.app.drain;

import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.catchup.Conflicts;
import io.pharos.admin.internal.cluster.ResumableChange;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.app.cli.DestructiveCommand;
import io.pharos.protocol.internal.catalog.GetCatalogStatus.Conflict;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos broker resolve}. */
@Command(
        name = "resolve",
        description = "Shows, applies or declines the missed changes on which a broker group waits for a decision.",
        footer = "Without --apply or --keep, it shows what each choice keeps, and changes nothing.")
public final class ResolveCommand extends DestructiveCommand {
    @Parameters(paramLabel = "BROKER", description = "The group's name.")
    private String broker = "";

    @Option(names = "--topic", paramLabel = "TOPIC", description = "Only the change of this topic.")
    private @Nullable String topic;

    @Option(names = "--group", paramLabel = "GROUP", description = "Only the change of this consumer group.")
    private @Nullable String group;

    @Option(names = "--apply", description = "Makes the changes, which deletes or hides messages. Asks first.")
    private boolean apply;

    @Option(names = "--keep", description = "Keeps what the changes would destroy on this group. Asks first.")
    private boolean keep;

    /** For the output. */
    record View(String type, String name, String change, String reason, String apply, String keep) {
        static View of(Conflict conflict) {
            return new View(
                    conflict.isGroup() ? "group" : "topic",
                    conflict.name(),
                    conflict.change(),
                    conflict.reason(),
                    conflict.ifApplied(),
                    conflict.ifKept());
        }
    }

    @Override
    protected int run() throws IOException {
        if (apply && keep) {
            throw usage("give either --apply or --keep");
        }
        Roster members = members();
        Conflicts conflicts = new Conflicts(members.broker(broker));
        List<Conflict> selected = conflicts.list().stream()
                .filter(conflict ->
                        (topic == null && group == null) || conflict.name().equals(conflict.isGroup() ? group : topic))
                .toList();
        if (!apply && !keep) {
            return output().report(
                            "conflicts",
                            new Partial<>(selected.stream().map(View::of).toList(), List.of()),
                            this::print);
        }
        ResumableChange decision = ResumableChange.ofNameServers(
                admin(),
                members.views().keySet(),
                "resolve",
                broker,
                requireNonNullElse(topic, ""),
                requireNonNullElse(group, ""));
        // The opposite choice is no repeat.
        long choice = keep ? 1 : 0;
        if (selected.isEmpty()) {
            if (decision.unfinishedMark().equals(Optional.of(choice))) {
                return output().outcomes(decision.end(List.of(new Outcome(broker, true, "decided already"))));
            }
            throw new AdminException(
                    AdminException.Kind.NOT_FOUND,
                    "no such change waits on " + broker + "; see 'pharos broker resolve " + broker + "'");
        }
        confirm(selected.stream()
                .map(conflict -> (keep ? "decline " : "apply ") + conflict.change() + " on " + broker + ", which "
                        + (keep ? conflict.ifKept() : conflict.ifApplied()))
                .collect(Collectors.joining("; and ")));
        return output().outcomes(decision.run(
                choice,
                () -> selected.stream()
                        .flatMap(conflict -> conflicts.resolve(conflict, keep).stream())
                        .toList()));
    }

    private void print(List<View> conflicts) {
        if (conflicts.isEmpty()) {
            output().line("No change waits for a decision on " + broker + ".");
        }
        for (View conflict : conflicts) {
            output().line("On " + broker + ", " + conflict.change + " waits, because " + conflict.reason + ".");
            output().line("  --apply " + conflict.apply);
            output().line("  --keep " + conflict.keep);
        }
    }
}
