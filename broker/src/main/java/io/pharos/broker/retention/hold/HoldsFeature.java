package io.pharos.broker.retention.hold;

import io.pharos.base.Clock;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.metrics.BrokerMetrics;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.retention.policy.Holds;
import io.pharos.broker.retention.policy.RetentionPolicy;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.position.KeptTopics;
import io.pharos.broker.state.topic.TopicAttribute;
import io.pharos.broker.state.topic.TopicCheck;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lifetime.TopicHold;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.migration.GetWayBack;
import io.pharos.protocol.internal.storage.StorageStatus;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.store.StoreRefused;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps messages until they are consumed, by the topic attributes {@code keep.groups} and {@code keep.max.age}. */
public final class HoldsFeature implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(HoldsFeature.class);

    /** Scrapes share a report for this long, because it reads each held queue. */
    private static final long SCRAPE_REUSE_NANOS = Duration.ofSeconds(15).toNanos();

    private final StorageFeature storage;
    private final Topics topics;
    private final Groups groups;
    private final Clock clock;
    private final Holders holders;
    private final HeldMessages held;
    private List<StorageStatus.Hold> scraped = List.of();
    private long nextReportNanos;

    public HoldsFeature(
            StorageFeature storage,
            Topics topics,
            Groups groups,
            Offsets offsets,
            RetentionPolicy retention,
            Clock clock) {
        this.storage = storage;
        this.topics = topics;
        this.groups = groups;
        this.clock = clock;
        holders = new Holders(topics, groups, offsets);
        held = new HeldMessages(holders, offsets, storage.store(), retention);
        nextReportNanos = clock.monotonicNanos();
    }

    @Override
    public void contribute(Contributions broker) {
        broker.extend(
                TopicAttribute.class,
                new TopicAttribute(
                        TopicHold.GROUPS_ATTRIBUTE,
                        this::areGroups,
                        "up to " + TopicHold.MAX_GROUPS + " of your consumer groups, separated by semicolons"));
        broker.extend(
                TopicAttribute.class,
                new TopicAttribute(
                        TopicHold.MAX_AGE_ATTRIBUTE, age -> TopicHold.parseAge(age) >= 0, TopicHold.EXPECTED_AGE));
        broker.extend(TopicCheck.class, changes -> changes.forEach(this::check));
        broker.extend(Holds.class, held);
        broker.extend(KeptTopics.class, holders::isNamed);
        broker.job(held.job());
        broker.wayBack(WayBack.resumes(
                        "Topics that keep messages until they are consumed",
                        "Unread messages are deleted by fileReservedTime. Apache RocketMQ cannot remove the attributes, so first use --keep-max-age off, and then --remove-attribute.")
                .naming(() -> holders.configured().keySet())
                .checking(GetWayBack.Kind.LOSS, this::lostOnTheWayBack));
        broker.metrics(this::register);
    }

    private boolean areGroups(String text) {
        List<String> names = TopicHold.parseGroups(text);
        return names.size() <= TopicHold.MAX_GROUPS
                && names.stream().allMatch(name -> Groups.faultOf(name) == null && !groups.isSystem(name));
    }

    /** It does not require the groups, because a broker group that joins or catches up may get the topic first. The tools do. */
    private void check(TopicCheck.Change change) {
        TopicConfig after = change.after();
        String problem = after == null ? null : problemOf(after);
        if (after != null && problem != null) {
            throw new RequestFailed(ResponseCode.INVALID_PARAMETER, "topic[" + after.name() + "]: " + problem);
        }
        if (after != null && TopicHold.of(after) != null && TopicHold.of(change.before()) == null) {
            try {
                storage.state().requireLevel(TopicHold.FEATURE_LEVEL);
            } catch (StoreRefused refused) {
                throw new RequestFailed(
                        ResponseCode.SYSTEM_ERROR,
                        "topic[" + after.name() + "]: " + TopicHold.GROUPS_ATTRIBUTE + " not set: "
                                + refused.getMessage());
            }
        }
    }

    private @Nullable String problemOf(TopicConfig topic) {
        String name = topic.name();
        String age = topic.attributes().get(TopicHold.MAX_AGE_ATTRIBUTE);
        boolean hasGroups = topic.attributes().containsKey(TopicHold.GROUPS_ATTRIBUTE);
        if (hasGroups ? age == null : age != null && !age.equals(TopicHold.OFF)) {
            return "keeping unread messages needs both " + TopicHold.GROUPS_ATTRIBUTE + " (--keep-for) and "
                    + TopicHold.MAX_AGE_ATTRIBUTE + " (--keep-max-age); set the other one too";
        } else if (TopicHold.of(topic) == null) {
            return null;
        } else if (name.startsWith(Names.RETRY) || name.startsWith(Names.DEAD_LETTERS) || topics.isSystem(name)) {
            return "a system, retry or dead letter topic has no " + TopicHold.GROUPS_ATTRIBUTE
                    + "; set it on the topic that producers send to, which covers its retries";
        }
        return LiteTopics.isParent(topic)
                ? TopicHold.GROUPS_ATTRIBUTE + " does not apply to lite topics; give their parent a longer retention"
                : null;
    }

    private List<String> lostOnTheWayBack() throws IOException {
        return WayBack.phrase(
                "the unread messages that are kept beyond their retention for the groups ",
                held.report().stream()
                        .filter(hold -> !hold.groupMissing())
                        .map(StorageStatus.Hold::group)
                        .distinct()
                        .toList(),
                "; let them catch up, or raise fileReservedTime with 'pharos config set'");
    }

    private void register(BrokerMetrics metrics) {
        List<String> labels = List.of("topic", "consumer_group");
        metrics.gauges(
                "pharos_hold_messages",
                "Unread messages of a group, of which the oldest is kept beyond its retention.",
                labels,
                all -> forScrape().forEach(hold -> all.call((double) hold.messages(), hold.topic(), hold.group())));
        metrics.gauges(
                "pharos_hold_log_bytes",
                "The commit log from the oldest of those messages on; 0 with tiered storage.",
                labels,
                all -> forScrape().forEach(hold -> all.call((double) hold.logBytes(), hold.topic(), hold.group())));
    }

    private synchronized List<StorageStatus.Hold> forScrape() {
        long now = clock.monotonicNanos();
        if (now - nextReportNanos >= 0) {
            try {
                scraped = !storage.role().isMaster()
                        ? List.of()
                        : held.report().stream()
                                .filter(hold -> !hold.groupMissing())
                                .toList();
            } catch (IOException failure) {
                LOG.debug("holds not measured", failure);
            }
            nextReportNanos = now + SCRAPE_REUSE_NANOS;
        }
        return scraped;
    }
}
