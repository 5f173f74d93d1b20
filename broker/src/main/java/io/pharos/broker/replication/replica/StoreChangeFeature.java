package io.pharos.broker.replication.replica;

import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.retention.tier.TierFeature;
import io.pharos.broker.state.offset.ReplicatedOffsets;
import io.pharos.broker.state.registration.StoreIdentity;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.roster.StoreId;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.TopicConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies what only the name servers know about a master's store: that the group had another store or another name before.
 *
 * <p>Consumers with a cached route arrive before that response, with the offsets of the other store. So the first pulls and
 * commits of a master wait for it.
 */
public final class StoreChangeFeature implements Feature, StoreIdentity.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(StoreChangeFeature.class);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final FeatureContext context;
    private final ReplicationFeature replication;
    private final TierFeature tier;
    private final ReplicatedOffsets offsets;

    /** Completed in order, to resume the requests that wait. */
    private final List<CompletableFuture<@Nullable Void>> held = new ArrayList<>();

    private volatile boolean isHolding;
    private boolean isVerified;
    private boolean isRenamed;

    public StoreChangeFeature(FeatureContext context, ReplicationFeature replication, TierFeature tier) {
        this.context = context;
        this.replication = replication;
        this.tier = tier;
        offsets = replication.offsets.replicated();
    }

    @Override
    public void contribute(Contributions broker) {
        replication.nameServers.store().listen(this);
        for (RequestSpec<?> spec : List.of(PullMessage.SPEC, PullMessage.LITE, UpdateConsumerOffset.SPEC)) {
            broker.requests()
                    .intercept(spec.code(), (request, exchange, handler) -> isHolding ? hold(handler) : handler.get());
        }
        // A master with a fixed role opens its port before it registers.
        broker.onRecover(() -> isHolding = offsets.isMaster() && hasNameServers());
    }

    private boolean hasNameServers() {
        return !context.config().get().list(BrokerKeys.NAMESRV_ADDR).isEmpty();
    }

    private synchronized CompletionStage<Reply> hold(Supplier<CompletionStage<Reply>> handler) {
        if (!isHolding) {
            return handler.get();
        }
        CompletableFuture<@Nullable Void> turn = new CompletableFuture<>();
        held.add(turn);
        return turn.thenCompose(released -> handler.get());
    }

    private void release() {
        held.forEach(turn -> turn.complete(null));
        held.clear();
        isHolding = false;
    }

    @Override
    public synchronized void announced(boolean asMaster, CompletionStage<@Nullable Void> attempt) {
        if (asMaster && !isVerified && hasNameServers()) {
            isHolding = true;
            var unused = attempt.thenRun(this::stopWaiting);
        } else {
            release();
        }
    }

    private synchronized void stopWaiting() {
        if (isHolding) {
            offsets.storeUnverified();
            release();
        }
    }

    @Override
    public synchronized void accepted(ExtFields notices) {
        String change = notices.get(StoreId.CHANGE);
        offsets.storeVerified(
                change != null && StoreId.isValid(change) ? change : null, notices.get(StoreId.REPLACES) != null);
        isVerified = true;
        release();
        String former = notices.get(StoreId.FORMER_NAME);
        if (former != null && !isRenamed) {
            isRenamed = true;
            tier.renamedFrom(former);
            context.background()
                    .schedule(Duration.ZERO, () -> deleteTopicOf(former.substring(former.indexOf('/') + 1)));
        }
    }

    /** Each broker has a system topic of its own name, which would count as a user's topic from now on. */
    private void deleteTopicOf(String formerName) {
        Topics topics = replication.tables.topics();
        TopicConfig topic = topics.find(formerName);
        if (topic == null
                || topic.writeQueues() != 1
                || (topic.permission() & Permission.INHERIT) == 0
                || topics.systemTopics().contains(formerName)) {
            return;
        }
        try {
            if (replication.storage.store().maxOffset(formerName, 0) > 0) {
                return;
            } else if (offsets.isMaster()) {
                var unused = topics.delete(formerName);
                return;
            }
        } catch (IOException | RequestFailed notYet) {
            LOG.debug("topic of the former name not deleted yet reason=[{}]", notYet.getMessage());
        }
        context.background().schedule(RETRY, () -> deleteTopicOf(formerName));
    }
}
