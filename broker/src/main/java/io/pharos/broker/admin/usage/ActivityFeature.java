package io.pharos.broker.admin.usage;

import static io.pharos.broker.core.request.RequestDescriptor.query;

import io.pharos.base.Clock;
import io.pharos.broker.client.stats.Statistics;
import io.pharos.broker.consume.lite.LiteFeature;
import io.pharos.broker.consume.retry.ResentLetters;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.offset.GroupLag;
import io.pharos.broker.state.offset.LagAges;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.group.GetActivity;
import io.pharos.protocol.internal.storage.GetInventory;
import io.pharos.protocol.internal.storage.StorageStatus;
import io.pharos.remoting.Handler;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;

/** The requests for the console's charts and lists, each of which covers all groups and topics. */
public final class ActivityFeature implements Feature {
    /** With more topics, a request does not wait for their measurement. */
    private static final int MAX_TOPICS_TO_AWAIT = 1_000;

    private final Topics topics;
    private final TopicSizes sizes;
    private final Clock clock;
    private final ActivityReport activity;
    private final PendingLetters letters;

    /** What the requests read. */
    public record Sources(
            Topics topics,
            Groups groups,
            Statistics statistics,
            GroupLag lag,
            LagAges ages,
            ResentLetters settled,
            TopicSizes sizes) {}

    public ActivityFeature(Sources sources, LiteFeature lite, Clock clock) {
        this.clock = clock;
        topics = sources.topics;
        sizes = sources.sizes;
        activity = new ActivityReport(
                ThreadLocalRandom.current().nextLong(),
                topics,
                sources.groups,
                sources.statistics,
                sources.lag,
                sources.ages,
                lite::measuredLag,
                new FinishedCounts(),
                clock);
        letters = new PendingLetters(topics, sources.lag, sources.ages, sources.settled);
    }

    @Override
    public void contribute(Contributions broker) {
        Executor admin = broker.pool(Pool.ADMIN);
        broker.requests(query(GetActivity.SPEC), query(GetInventory.SPEC))
                .on(
                        admin,
                        GetActivity.SPEC,
                        Handler.answering(
                                (request, exchange) -> Reply.ok(activity.read().encode())))
                .on(admin, GetInventory.SPEC, Handler.answering((request, exchange) -> inventory(admin)));
    }

    private Reply inventory(Executor background) {
        List<GetInventory.Size> measured = sizes.get(
                        topics.all().size() <= MAX_TOPICS_TO_AWAIT ? Runnable::run : background)
                .map(all -> all.stream().map(ActivityFeature::sizeOf).toList())
                .orElse(null);
        return Reply.ok(new GetInventory.Answer(clock.wallMillis(), measured, letters.all()).encode());
    }

    /** Both tiers can have a message, so the local size is extrapolated to those that only tiered storage has. */
    private static GetInventory.Size sizeOf(StorageStatus.Topic topic) {
        long local = topic.messages() - topic.tierOnlyMessages();
        long bytes =
                local > 0 ? Math.round(topic.localBytes() * (topic.messages() / (double) local)) : topic.tierBytes();
        return new GetInventory.Size(topic.name(), topic.messages(), bytes);
    }
}
