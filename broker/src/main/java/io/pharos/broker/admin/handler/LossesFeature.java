package io.pharos.broker.admin.handler;

import static io.pharos.broker.core.request.RequestDescriptor.query;

import io.pharos.base.Clock;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.retention.policy.RetentionFeature;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.group.GetLosses;
import io.pharos.remoting.Handler;
import io.pharos.store.MessageStore;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Warns of unread messages that will soon be deleted, and of groups that keep making dead letters. Only a master reports any. */
public final class LossesFeature implements Feature {
    /** Scrapes share a scan for this long, because it costs as much as the lag's metrics. */
    private static final long SCRAPE_REUSE_NANOS = Duration.ofMinutes(1).toNanos();

    private final StorageFeature storage;
    private final RetentionFeature retention;
    private final RepairFeature repairs;
    private final Clock clock;

    private GetLosses.Answer scraped = GetLosses.Answer.NONE;
    private long nextScanNanos;

    public LossesFeature(StorageFeature storage, RetentionFeature retention, RepairFeature repairs, Clock clock) {
        this.storage = storage;
        this.retention = retention;
        this.repairs = repairs;
        this.clock = clock;
        nextScanNanos = clock.monotonicNanos();
    }

    @Override
    public void contribute(Contributions broker) {
        broker.requests(query(GetLosses.SPEC))
                .on(
                        broker.pool(Pool.ADMIN),
                        GetLosses.SPEC,
                        Handler.answering((request, exchange) ->
                                Reply.ok(scan(topic -> true).encode())));
        broker.metrics(metrics -> metrics.gauges(
                "pharos_backlog_at_risk_messages",
                "Unread messages of a group, of which the oldest will soon be deleted.",
                List.of("topic", "consumer_group", "cause"),
                all -> forScrape()
                        .forEach(backlog -> all.call(
                                (double) backlog.messages(),
                                backlog.topic(),
                                backlog.group(),
                                backlog.forSpace() ? "disk" : "retention"))));
    }

    private synchronized List<GetLosses.Backlog> forScrape() {
        long now = clock.monotonicNanos();
        if (now - nextScanNanos >= 0) {
            scraped = scan(this::isOpened);
            nextScanNanos = scraped.pending() > 0 ? now : now + SCRAPE_REUSE_NANOS;
        }
        return scraped.backlogs();
    }

    /** After a start with very many queues, the lag's metrics open them over several scrapes. */
    private boolean isOpened(String topic) {
        MessageStore store = storage.store();
        return IntStream.range(0, store.queueIdLimit(topic)).noneMatch(queueId -> store.isUnopened(topic, queueId));
    }

    private GetLosses.Answer scan(Predicate<String> topics) {
        if (!storage.role().isMaster()) {
            return GetLosses.Answer.NONE;
        }
        Set<String> popping = repairs.pops().service().reports().activeTopics().keySet();
        Predicate<String> hasConsumers =
                group -> popping.contains(group) || repairs.clients().registry().group(group) != null;
        return new LossScan(
                        storage.store(),
                        retention.policy(),
                        retention.holds(),
                        repairs.progress().lag(),
                        hasConsumers,
                        new SubscribedBacklog(
                                storage.store(),
                                repairs.filters(),
                                clock,
                                group -> popping.contains(group)
                                        ? null
                                        : repairs.clients().registry().group(group)))
                .run(repairs.groups().all().keySet(), topics);
    }
}
