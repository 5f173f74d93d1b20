package io.pharos.app.apply;

import io.pharos.admin.internal.cluster.ResumableChange;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Examples;
import io.pharos.app.cli.DestructiveCommand;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.internal.access.RotateSecret;
import io.pharos.server.text.TextFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code pharos apply}. */
@Command(
        name = "apply",
        description = "Creates and changes topics, groups, users, rights and quotas to match a YAML file.")
public final class ApplyCommand extends DestructiveCommand {
    private static final int MAX_NAMES = 10;

    @Option(
            names = {"-f", "--file"},
            required = true,
            paramLabel = "FILE",
            description = "The file, or '-' for standard input.")
    private Path file = Path.of("");

    @Option(names = "--dry-run", description = "Shows the changes, and makes none.")
    private boolean dryRun;

    @Option(
            names = "--prune",
            description = "Also deletes what the file's sections do not list, and removes read queues. Asks first.")
    private boolean prune;

    @Option(
            names = "--overlap",
            paramLabel = "DURATION",
            description = "How long a user's previous secret stays valid if it changes. Default: 24h.")
    private Duration overlap = Duration.ofDays(1);

    @Option(
            names = {"-c", "--cluster"},
            paramLabel = "CLUSTER",
            description = "The cluster, if the name servers know several.")
    private @Nullable String cluster;

    @Override
    protected int run() throws IOException {
        if (overlap.toMillis() > RotateSecret.MAX_OVERLAP_MILLIS) {
            throw usage("--overlap may be at most 365d");
        }
        ClusterFile wanted = read();
        warnOfIneffectiveEntries(wanted);
        Credential credential = connection().credential();
        String caller = credential == null ? null : credential.accessKey();
        Survey<DeclarableState> survey = DeclarableState.read(members(), new Scope(cluster, List.of()));
        List<DeclarableState> brokers = List.copyOf(survey.value().values());

        Planner planner = new Planner(admin(), brokers);
        List<Change> changes = new ArrayList<>(planner.plan(wanted, new UserPlanner(overlap, caller)));
        List<Change> deletions = planner.deletions(
                wanted, caller, kind -> prune ? ResumableChange.unfinishedDeletions(survey, kind) : List.of());
        if (prune) {
            changes.addAll(deletions);
        } else if (!deletions.isEmpty()) {
            output().notice("not in the file, and kept without --prune: " + subjects(deletions));
        }
        changes.forEach(change -> output().line(change.line()));
        List<Change> destructive = changes.stream().filter(Change::destructive).toList();
        if (!destructive.isEmpty() && !prune) {
            return fail("nothing was changed: fewer read queues or a shorter retention would hide messages of "
                    + subjects(destructive) + "; add --prune to do so");
        }
        Applier applier = new Applier(survey, wanted);
        applier.check(changes);
        if (!destructive.isEmpty() && !dryRun) {
            confirm("delete or shrink " + subjects(destructive));
        }
        return finish(applier, changes);
    }

    /** This is no error, because an exported file has the entries of a user that was made a super user later. */
    private void warnOfIneffectiveEntries(ClusterFile wanted) {
        Stream.ofNullable(wanted.users())
                .flatMap(users -> users.values().stream())
                .filter(user -> user.info().isSuper()
                        && user.entries().stream()
                                .anyMatch(entry ->
                                        !entry.allow() || !entry.sourceIps().isEmpty()))
                .forEach(user -> output().notice("warning: " + user.info().name()
                        + " is a super user, whom no 'deny' or 'from' restricts; remove 'super: true'"));
    }

    private ClusterFile read() {
        boolean piped = file.toString().equals("-");
        try {
            String text = piped ? TextFiles.decode(environment().in().readAllBytes()) : TextFiles.read(file);
            Path directory = piped
                    ? Path.of("")
                    : Objects.requireNonNullElse(file.toAbsolutePath().getParent(), file);
            return new ClusterFileReader(directory, environment().variables())
                    .read(piped ? "standard input" : file.toString(), text);
        } catch (IOException failure) {
            throw AdminException.rejected("cannot read " + file + ": " + failure);
        }
    }

    private static String subjects(List<Change> changes) {
        return Examples.of(changes.stream().map(Change::subject).distinct().toList(), MAX_NAMES);
    }

    /** Stops at the first failure, because later steps may rely on earlier ones. */
    private int finish(Applier applier, List<Change> changes) {
        int applied = 0;
        String failure = null;
        while (!dryRun && applied < changes.size() && failure == null) {
            Change change = changes.get(applied);
            try {
                applier.apply(change);
                applied++;
            } catch (AdminException refused) {
                failure = change.subject() + " on " + change.broker() + " failed: " + refused.getMessage() + ". "
                        + applied + " of " + changes.size()
                        + " changes were made; fix the cause and run the command again";
            }
        }
        if (failure == null && !dryRun) {
            try {
                applier.verify(changes);
            } catch (AdminException unverified) {
                failure = unverified.getMessage();
            }
        }
        applier.catalog()
                .absent()
                .forEach(name -> output().notice(name + " " + applier.catalog().describeAbsent(name)));
        List<String> missing = applier.missing();
        if (failure == null && !missing.isEmpty()) {
            failure = applied + " changes were made on the running groups, but " + String.join("; ", missing)
                    + ". Start it, and run the command again";
        }
        if (output().isJson()) {
            output().json(new TreeMap<>(Map.of(
                    "ok",
                    failure == null,
                    "applied",
                    applied,
                    "changes",
                    changes.stream().map(Change::view).toList())));
        } else if (failure == null) {
            output().line(
                            changes.isEmpty()
                                    ? "No changes."
                                    : (dryRun ? "Changes to make: " : "Changes made: ") + changes.size());
        }
        return failure == null ? DONE : fail(failure);
    }
}
