package io.pharos.app.group;

import io.pharos.admin.internal.access.NameCleanup;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.group.GroupChange;
import io.pharos.admin.internal.group.GroupKeys;
import io.pharos.admin.internal.group.GroupSelection;
import io.pharos.admin.internal.group.LaneAdmin;
import io.pharos.admin.internal.group.QueueAges;
import io.pharos.admin.internal.storage.HoldChanges;
import io.pharos.app.cli.AttributeText;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.CommandGroup;
import io.pharos.app.cli.DestructiveCommand;
import io.pharos.app.cli.Output;
import io.pharos.app.cli.ScopeOptions;
import io.pharos.app.cli.Table;
import io.pharos.app.cli.Times;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs of {@code pharos group}. */
@Command(
        name = "group",
        description = "Shows consumer groups and their lag; creates, changes, deletes and resets them.",
        subcommands = {
            GroupCommand.ListAll.class,
            GroupCommand.Describe.class,
            GroupCommand.Create.class,
            GroupCommand.Update.class,
            GroupCommand.Delete.class,
            PauseCommand.Pause.class,
            PauseCommand.Resume.class,
            ResetCommand.class,
            SkipCommand.class,
            ForgetCommand.class,
            LaneCommand.Open.class,
            LaneCommand.Close.class,
            LaneCommand.Promote.class
        })
public final class GroupCommand extends CommandGroup {
    @Command(name = "list", description = "Lists consumer groups with their members and lag.")
    static final class ListAll extends ClientCommand {
        @Option(
                names = {"-a", "--all"},
                description = "Includes system groups.")
        private boolean all;

        @Option(
                names = "--sort",
                paramLabel = "ORDER",
                description = "By name (default), or the worst first by lag, age or state.")
        private GroupSelection.Sort sort = GroupSelection.Sort.NAME;

        @Option(
                names = "--state",
                paramLabel = "STATE",
                description = "Only groups in this state: attention, paused, offline or online.")
        private GroupSelection.@Nullable State state;

        @Option(names = "--min-lag", paramLabel = "N", description = "Only groups with at least this lag.")
        private long minLag;

        @Option(
                names = "--min-age",
                paramLabel = "DURATION",
                description = "Only groups whose oldest unconsumed message is at least this old.")
        private Duration minAge = Duration.ZERO;

        @Mixin
        private ScopeOptions scope = new ScopeOptions();

        @Override
        protected int run() {
            if (minLag < 0) {
                throw usage("--min-lag must not be negative");
            }
            GroupSelection selection = new GroupSelection(sort, state, minLag, minAge);
            return output().report(
                            "groups",
                            new GroupAdmin(admin()).list(scope.get(), all).map(selection::apply),
                            groups -> {
                                output().table(
                                                sort == GroupSelection.Sort.AGE || !minAge.isZero()
                                                        ? withAges(groups)
                                                        : table(groups));
                                groups.stream()
                                        .filter(GroupAdmin.Summary::paused)
                                        .forEach(group -> output().line("Group " + group.name() + " is paused."));
                            });
        }

        private static Table table(List<GroupAdmin.Summary> groups) {
            Table table = new Table("GROUP", "MEMBERS", "LAG", "FINDINGS", "TOPICS");
            groups.forEach(
                    group -> table.row(group.name(), group.members(), group.lag(), group.findings(), group.topics()));
            return table;
        }

        private static Table withAges(List<GroupAdmin.Summary> groups) {
            Table table = new Table("GROUP", "MEMBERS", "LAG", "AGE-SECONDS", "FINDINGS", "TOPICS");
            groups.forEach(group -> table.row(
                    group.name(),
                    group.members(),
                    group.lag(),
                    group.ageMillis() == null ? null : group.ageMillis() / 1_000,
                    group.findings(),
                    group.topics()));
            return table;
        }
    }

    @Command(
            name = "describe",
            description =
                    "Shows a group's members, retry policy, lag in each queue, stuck queues and failing messages.")
    static final class Describe extends ClientCommand {
        @Parameters(paramLabel = "GROUP", description = "The consumer group.")
        private String name = "";

        @Mixin
        private ScopeOptions scope = new ScopeOptions();

        @Override
        protected int run() {
            return output().report("group", QueueAges.describe(admin(), scope.get(), name), this::print);
        }

        private void print(QueueAges.AgedGroup group) {
            Output out = output();
            out.line("Group " + name + ": "
                    + (group.members().isEmpty() ? "offline" : group.members().size() + " online")
                    + (group.paused() ? ", paused" : "") + (group.broadcasting() ? ", broadcasting" : "")
                    + (group.ordered() ? ", ordered" : "") + ", lag "
                    + Objects.toString(group.lag(), "unknown"));
            group.subscriptions().forEach((topic, expression) -> out.line("Subscription: " + topic + " " + expression));
            group.attributes().forEach((key, value) -> out.line("Attribute: " + key + "=" + value));
            group.notes().forEach(note -> out.line("Note: " + note));
            RetryText.printPolicy(out, group.retryPolicy());
            if (group.broadcastInstances() != null) {
                out.line("Clients that receive the broadcast: " + group.broadcastInstances());
            }
            group.findings().forEach(finding -> out.line("Finding: " + finding));
            LaneCommand.print(out, group.lanes());
            if (!group.members().isEmpty()) {
                Table members = new Table("CLIENT-ID", "ADDRESS", "LANGUAGE", "HELD");
                group.members()
                        .forEach(member ->
                                members.row(member.clientId(), member.address(), member.language(), member.held()));
                out.line("");
                out.table(members);
            }
            Table queues = new Table("TOPIC", "BROKER", "QUEUE", "OFFSET", "MAX-OFFSET", "LAG", "AGE", "HOLDER");
            group.queues()
                    .forEach(queue -> queues.row(
                            queue.topic(),
                            queue.broker(),
                            queue.queueId(),
                            queue.offset(),
                            queue.maxOffset(),
                            queue.lag(),
                            queue.ageMillis() == null ? null : Times.format(queue.ageMillis() / 1000),
                            holderOf(queue)));
            out.line("");
            out.table(queues);
            if (!group.blockedKeys().isEmpty()) {
                out.line("");
                out.table(tableOf(group.blockedKeys()));
            }
            RetryText.printFailing(out, group.failing());
        }

        private static @Nullable String holderOf(QueueAges.Queue queue) {
            List<String> holders = queue.holders();
            return holders.isEmpty()
                    ? null
                    : queue.readBy() + ": " + String.join(", ", holders.subList(0, Math.min(2, holders.size())))
                            + (holders.size() > 2 ? ", ..." : "");
        }

        private static Table tableOf(List<GroupKeys.Key> keys) {
            Table table = new Table("KEY", "TOPIC", "BROKER", "WAITING", "AGE", "MESSAGE", "ATTEMPTS", "HOLDER");
            keys.forEach(key -> table.row(
                    key.key(),
                    key.topic(),
                    key.broker(),
                    key.waiting(),
                    Times.format(key.ageMillis() / 1000),
                    key.messageId(),
                    key.attempts(),
                    key.holder()));
            return table;
        }
    }

    /** The parameters of {@code create} and {@code update}. */
    abstract static class Change extends ClientCommand {
        @Parameters(paramLabel = "GROUP", description = "The consumer group.")
        String name = "";

        @Option(
                names = "--max-retries",
                paramLabel = "N",
                description = "Retry limit for consumers that set none. New groups: 16.")
        @Nullable
        Integer maxRetries;

        @Option(
                names = "--backoff",
                paramLabel = "DELAYS",
                description =
                        "Retry delays for consumers that set none: 1s..10m doubles, 5s,30s,5m is a list, default removes them.")
        @Nullable
        String backoff;

        @Option(
                names = "--ordered",
                negatable = true,
                description = "Gives gRPC consumers each queue in order, as a FIFO topic needs.")
        @Nullable
        Boolean ordered;

        @Option(
                names = "--attribute",
                paramLabel = "KEY=VALUE",
                description =
                        "For example key.max.inflight=1, with which consumers that pop get each key in order. Repeatable.")
        Map<String, String> attributes = new TreeMap<>();

        @Mixin
        ScopeOptions scope = new ScopeOptions();

        GroupChange settings() {
            return new GroupChange(maxRetries, ordered, AttributeText.normalize(attributes)).withBackoff(backoff);
        }
    }

    @Command(name = "create", description = "Creates a consumer group on all brokers of the cluster.")
    static final class Create extends Change {
        @Override
        protected int run() {
            return output().outcomes(new GroupAdmin(admin()).create(scope.get(), name, settings()));
        }
    }

    @Command(
            name = "update",
            description = "Changes a group's retry policy, order or attributes on all brokers of the cluster.")
    static final class Update extends Change {
        @Option(names = "--remove-attribute", paramLabel = "KEY", description = "Removes an attribute. Repeatable.")
        private Set<String> removed = new TreeSet<>();

        @Override
        GroupChange settings() {
            return new GroupChange(maxRetries, ordered, AttributeText.normalize(attributes), removed)
                    .withBackoff(backoff);
        }

        @Override
        protected int run() {
            if (settings().isEmpty()) {
                throw usage("give --max-retries, --backoff, --ordered or --attribute");
            }
            return output().outcomes(new GroupAdmin(admin()).update(scope.get(), name, settings()));
        }
    }

    @Command(name = "delete", description = "Deletes an offline group with its offsets, retries and dead letters.")
    static final class Delete extends DestructiveCommand {
        @Parameters(paramLabel = "GROUP", description = "The consumer group.")
        private String name = "";

        @Option(
                names = {"-c", "--cluster"},
                paramLabel = "CLUSTER",
                description = "Required if there are several clusters.")
        private @Nullable String cluster;

        @Option(
                names = "--keep-rights",
                description = "Keeps users' rights on the group and its quota, for a new group of that name.")
        private boolean keepRights;

        @Override
        protected int run() throws IOException {
            GroupAdmin groups = new GroupAdmin(admin());
            boolean isLane = new LaneAdmin(admin())
                    .describe(new Scope(cluster, List.of()), name).value().stream()
                            .skip(1)
                            .anyMatch(row -> row.group().equals(name));
            Long lag = groups.describeForDeletion(new Scope(cluster, List.of()), name)
                    .value()
                    .map(GroupAdmin.Group::lag)
                    .orElse(null);
            HoldChanges.endedByDeletion(admin(), new Scope(cluster, List.of()), name)
                    .forEach(output()::line);
            confirm("delete group " + name + " (lag " + Objects.toString(lag, "unknown")
                    + (isLane
                            ? "; its base group gets its messages) with its offsets"
                            : ") with its offsets, retries and dead letters")
                    + (keepRights ? "" : ", its quota, and users' rights on it"));
            return output().outcomes(
                            keepRights
                                    ? groups.delete(cluster, name)
                                    : NameCleanup.deleteGroup(admin(), cluster, name));
        }
    }
}
