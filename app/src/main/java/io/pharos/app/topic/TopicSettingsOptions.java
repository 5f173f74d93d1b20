package io.pharos.app.topic;

import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.topic.TopicChange;
import io.pharos.app.cli.AttributeText;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.internal.lifetime.TopicHold;
import io.pharos.protocol.internal.message.TopicType;
import io.pharos.protocol.internal.storage.ReserveTime;
import java.util.ArrayList;
import java.util.List;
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

    @Option(
            names = "--batched",
            negatable = true,
            description = "Stores each batch of a producer as one compressed record. Cannot change later.")
    private @Nullable Boolean batched;

    @Option(names = "--attribute", paramLabel = "KEY=VALUE", description = "For example message.type=FIFO. Repeatable.")
    private Map<String, String> attributes = new TreeMap<>();

    @Option(
            names = "--dedup",
            paramLabel = "WINDOW",
            description = "Stores a message once per id within this time: 1s to 24h, such as 10m, or off.")
    private @Nullable String dedup;

    @Option(
            names = "--retention",
            paramLabel = "TIME",
            description = "How long messages are kept: whole hours or days, such as 12h or 30d, forever, or default.")
    private @Nullable String retention;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "New messages are not delivered after this time: 1s to 365d, such as 10m, or off.")
    private @Nullable String ttl;

    @Option(
            names = "--keep-for",
            paramLabel = "GROUP",
            split = ",",
            description = "Keeps the unread messages of these groups beyond the retention.")
    private List<String> keepFor = new ArrayList<>();

    @Option(
            names = "--keep-max-age",
            paramLabel = "TIME",
            description = "The age up to which --keep-for applies: whole hours or days, such as 30d, or off.")
    private @Nullable String keepMaxAge;

    private void addLifetime() {
        if (ttl != null) {
            if (TimeToLive.parse(ttl) < 0) {
                throw AdminException.invalid("--ttl must be " + TimeToLive.EXPECTED);
            }
            attributes.put(TimeToLive.ATTRIBUTE, ttl);
        }
        if (!keepFor.isEmpty()) {
            keepFor.forEach(ResourceNames::checkGroup);
            attributes.put(TopicHold.GROUPS_ATTRIBUTE, String.join(TopicHold.SEPARATOR, keepFor));
        }
        if (keepMaxAge != null) {
            if (TopicHold.parseAge(keepMaxAge) < 0) {
                throw AdminException.invalid("--keep-max-age must be " + TopicHold.EXPECTED_AGE);
            }
            attributes.put(TopicHold.MAX_AGE_ATTRIBUTE, keepMaxAge);
        }
    }

    TopicChange get() {
        attributes = new TreeMap<>(AttributeText.normalize(attributes));
        addLifetime();
        if (retention != null) {
            long hours = ReserveTime.parseText(retention)
                    .orElseThrow(() -> AdminException.invalid("--retention must be " + ReserveTime.EXPECTED_TEXT));
            attributes.put(ReserveTime.ATTRIBUTE, Long.toString(hours));
        }
        if (batched != null) {
            attributes.put(TopicType.ATTRIBUTE, batched ? TopicType.BATCHED : TopicType.ORDINARY);
        }
        if (dedup != null) {
            if (Deduplication.parseWindow(dedup) < 0) {
                throw AdminException.invalid("--dedup must be 1s to 24h, such as 30s, 10m or 2h, or off");
            }
            attributes.put(Deduplication.WINDOW_ATTRIBUTE, dedup);
        }
        return new TopicChange(
                readQueues == null ? queues : readQueues,
                writeQueues == null ? queues : writeQueues,
                permission == null ? null : Permissions.parse(permission),
                ordered,
                attributes);
    }
}
