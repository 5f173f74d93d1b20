package io.pharos.app.topic;

import io.pharos.admin.internal.access.NameCleanup;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.storage.RetentionPreview;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicChange;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.CommandGroup;
import io.pharos.app.cli.DestructiveCommand;
import io.pharos.app.cli.ScopeOptions;
import io.pharos.app.cli.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs of {@code pharos topic}. */
@Command(
        name = "topic",
        description = "Creates, lists, describes, updates, purges and deletes topics.",
        subcommands = {
            TopicCommand.Create.class,
            TopicCommand.ListAll.class,
            TopicCommand.Describe.class,
            TopicCommand.Update.class,
            RebalanceCommand.class,
            PurgeCommand.class,
            TopicCommand.Delete.class
        })
public final class TopicCommand extends CommandGroup {
    @Command(name = "create", description = "Creates a topic on all brokers of the cluster.")
    static final class Create extends ClientCommand {
        @Parameters(paramLabel = "TOPIC", description = "The topic.")
        private String topic = "";

        @Mixin
        private TopicSettingsOptions settings = new TopicSettingsOptions();

        @Mixin
        private ScopeOptions scope = new ScopeOptions();

        @Override
        protected int run() {
            return output().outcomes(new TopicAdmin(admin()).create(scope.get(), topic, settings.get()));
        }
    }

    @Command(name = "list", description = "Lists topics.")
    static final class ListAll extends ClientCommand {
        @Option(
                names = {"-a", "--all"},
                description = "Includes system, retry and dead-letter topics.")
        private boolean all;

        @Mixin
        private ScopeOptions scope = new ScopeOptions();

        @Override
        protected int run() {
            return output().report("topics", new TopicAdmin(admin()).list(scope.get(), all), topics -> {
                Table table = new Table("TOPIC", "READ-QUEUES", "WRITE-QUEUES", "PERMISSION", "BROKERS");
                topics.forEach(topic -> table.row(
                        topic.name(), topic.readQueues(), topic.writeQueues(), topic.permissions(), topic.brokers()));
                output().table(table);
            });
        }
    }

    @Command(name = "describe", description = "Shows a topic's settings, consumer groups and queues.")
    static final class Describe extends ClientCommand {
        @Parameters(paramLabel = "TOPIC", description = "The topic.")
        private String topic = "";

        @Mixin
        private ScopeOptions scope = new ScopeOptions();

        @Override
        protected int run() {
            return output().report("brokers", new TopicAdmin(admin()).describe(scope.get(), topic), this::print);
        }

        private void print(List<TopicAdmin.Placement> placements) {
            Table brokers = new Table(
                    "BROKER",
                    "READ-QUEUES",
                    "WRITE-QUEUES",
                    "PERMISSION",
                    "ORDERED",
                    "MESSAGES",
                    "GROUPS",
                    "ATTRIBUTES");
            Table queues = new Table("BROKER", "QUEUE", "MIN-OFFSET", "MAX-OFFSET");
            for (TopicAdmin.Placement on : placements) {
                brokers.row(
                        on.broker(),
                        on.readQueues(),
                        on.writeQueues(),
                        on.permission(),
                        on.ordered(),
                        on.messages(),
                        on.groups(),
                        on.attributes().entrySet());
                for (int queueId = 0; queueId < on.queues().size(); queueId++) {
                    QueueRange range = on.queues().get(queueId);
                    queues.row(on.broker(), queueId, range.min(), range.max());
                }
            }
            output().line("Topic " + topic);
            output().line("");
            output().table(brokers);
            output().line("");
            output().table(queues);
        }
    }

    @Command(name = "update", description = "Changes the given settings of an existing topic and keeps the others.")
    static final class Update extends DestructiveCommand {
        @Parameters(paramLabel = "TOPIC", description = "The topic.")
        private String topic = "";

        @Mixin
        private TopicSettingsOptions settings = new TopicSettingsOptions();

        @Mixin
        private ScopeOptions scope = new ScopeOptions();

        @Option(names = "--remove-attribute", paramLabel = "KEY", description = "Removes an attribute. Repeatable.")
        private Set<String> removed = new TreeSet<>();

        @Override
        protected int run() throws IOException {
            TopicChange change = settings.get().removing(removed);
            if (change.isEmpty()) {
                throw usage("give a setting to change, such as --queues");
            }
            TopicAdmin topics = new TopicAdmin(admin());
            List<String> risks = new ArrayList<>();
            boolean hidesQueues = topics.removesReadQueues(scope.get(), topic, change);
            if (hidesQueues) {
                risks.add("remove read queues of " + topic + ", which hides their messages from consumers");
            }
            if (topics.movesKeys(scope.get(), topic, change)) {
                risks.add("change the queues of " + topic
                        + ", which moves its keys, so that newer messages can overtake older ones");
            }
            List<RetentionPreview> losses = topics.retentionLosses(scope.get(), topic, change);
            if (!losses.isEmpty()) {
                losses.forEach(preview -> preview.describe().forEach(output()::line));
                risks.add("change the retention of " + topic + ", which expires its older messages for good");
            }
            List<String> released = topics.holdLosses(scope.get(), topic, change);
            if (!released.isEmpty()) {
                released.forEach(output()::line);
                risks.add("stop keeping unread messages of " + topic + ", which expires them for good");
            }
            if (!risks.isEmpty()) {
                confirm(String.join(", and ", risks));
            }
            return output().outcomes(topics.updateAsConfirmed(
                    scope.get(), topic, change.confirming(hidesQueues, !losses.isEmpty())));
        }
    }

    @Command(name = "delete", description = "Deletes a topic and its messages from all brokers of the cluster.")
    static final class Delete extends DestructiveCommand {
        @Parameters(paramLabel = "TOPIC", description = "The topic.")
        private String topic = "";

        @Option(
                names = {"-c", "--cluster"},
                paramLabel = "CLUSTER",
                description = "Required if several clusters have the topic.")
        private @Nullable String cluster;

        @Option(
                names = "--keep-rights",
                description = "Keeps users' rights on the topic and its quota, for a new topic of that name.")
        private boolean keepRights;

        @Override
        protected int run() throws IOException {
            TopicAdmin topics = new TopicAdmin(admin());
            Set<BrokerClient> brokers =
                    topics.locateForDeletion(cluster, topic).value().keySet();
            confirm("delete topic " + topic + " and its messages on " + brokers
                    + (keepRights ? "" : ", with its quota and users' rights on it"));
            return output().outcomes(
                            keepRights
                                    ? topics.delete(cluster, topic)
                                    : NameCleanup.deleteTopic(admin(), cluster, topic));
        }
    }
}
