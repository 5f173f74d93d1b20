package io.pharos.app.internal.topic;

import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.topic.TopicChange;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The settings of {@code topic create} and {@code topic update}. */
final class TopicSettingsOptions {
    @Option(
            names = {"-q", "--queues"},
            paramLabel = "N",
            description = "Read and write queues on each broker. New topics: 8.")
    private @Nullable Integer queues;

    @Option(names = "--read-queues", paramLabel = "N", description = "Queues that consumers read.")
    private @Nullable Integer readQueues;

    @Option(names = "--write-queues", paramLabel = "N", description = "Queues that producers write.")
    private @Nullable Integer writeQueues;

    @Option(names = "--permission", paramLabel = "PERMISSION", description = "rw, r, w or none. New topics: rw.")
    private @Nullable String permission;

    @Option(names = "--ordered", negatable = true, description = "Marks the topic as ordered.")
    private @Nullable Boolean ordered;

    @Option(names = "--attribute", paramLabel = "KEY=VALUE", description = "For example message.type=FIFO. Repeatable.")
    private Map<String, String> attributes = new TreeMap<>();

    TopicChange get() {
        return new TopicChange(
                readQueues == null ? queues : readQueues,
                writeQueues == null ? queues : writeQueues,
                permission == null ? null : Permissions.parse(permission),
                ordered,
                attributes);
    }
}
