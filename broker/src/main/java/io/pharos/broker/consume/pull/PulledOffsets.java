package io.pharos.broker.consume.pull;

import io.pharos.broker.client.session.Clients;
import io.pharos.broker.client.session.Member;
import io.pharos.broker.client.session.StuckQueues;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.position.PositionRules.Buffer;
import io.pharos.broker.state.position.Positions;
import io.pharos.broker.state.position.QueueCaller;
import io.pharos.broker.state.position.QueueHandoverRule;
import io.pharos.broker.state.position.Redirect;
import io.pharos.broker.state.position.SubscriptionTime;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.Language;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.LogLimiter;
import io.pharos.store.QueueName;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects pulls to the offset table. No state is kept for a group that does not exist, because a consumer can invent
 * any number of names. Thread-safe.
 */
public final class PulledOffsets implements PullProgress {
    private static final Logger LOG = LoggerFactory.getLogger(PulledOffsets.class);

    /** The ordinal of Apache RocketMQ 5.2.0, from which on {@code LocalFileOffsetStore} stores a redirect. */
    private static final int FIRST_TO_LOWER_ITS_FILE = 453;

    private final Offsets offsets;
    private final Positions positions;
    private final Clients clients;
    private final BroadcastSubscriptions broadcasts;
    private final StuckQueues stuck;
    private final LogLimiter logLimiter;
    private final Predicate<String> groups;

    /**
     * Creates the adapter.
     *
     * @param clients records which connection pulls which queue
     * @param stuck records which queues are pulled
     * @param logLimiter limits the log lines about rejected commits that came with pulls
     * @param groups whether a group exists
     */
    public PulledOffsets(
            Offsets offsets, Clients clients, StuckQueues stuck, LogLimiter logLimiter, Predicate<String> groups) {
        this.offsets = offsets;
        positions = offsets.positions();
        this.clients = clients;
        this.stuck = stuck;
        this.logLimiter = logLimiter;
        this.groups = groups;
        broadcasts = new BroadcastSubscriptions(clients, positions.endLookups());
    }

    /** The broker starts, and has restored its members. */
    void start(long nowMillis) {
        broadcasts.start(nowMillis);
    }

    @Override
    public void asked(String group, String topic, int queueId, long connectionId) {
        clients.checkNotRefused(connectionId);
        clients.asked(group, topic, queueId, connectionId);
        positions.starts().pulling(group, topic, connectionId);
    }

    @Override
    public void refused(String group, String topic, int queueId, long connectionId, String remark) {
        stuck.refused(group, topic, queueId, connectionId, remark);
    }

    @Override
    public @Nullable String generation(String topic, @Nullable String sent) {
        return positions.canCheck(sent) ? positions.generation(topic) : null;
    }

    @Override
    public @Nullable String clientId(String group, long connectionId) {
        Member member = clients.member(group, connectionId);
        return member == null ? null : member.clientId();
    }

    @Override
    public boolean mayBlock(PullMessage pull, QueueCaller caller) {
        return positions.mayBlock(caller, Math.max(pull.queueOffset(), pull.commitOffset()));
    }

    @Override
    public boolean isDoubted(PullMessage pull, QueueCaller caller) {
        return positions.isDoubted(caller, pull.queueOffset());
    }

    @Override
    public QueueCaller.Client broadcastingClient(String group, long connectionId) {
        Member member = clients.member(group, connectionId);
        if (member == null) {
            return QueueCaller.Client.LIBRARY_WITH_FIXED_FILE;
        } else if (!member.membership().isPushed()) {
            return QueueCaller.Client.APPLICATION;
        }
        return member.language() == Language.JAVA && member.version() >= FIRST_TO_LOWER_ITS_FILE
                ? QueueCaller.Client.LIBRARY
                : QueueCaller.Client.LIBRARY_WITH_FIXED_FILE;
    }

    @Override
    public QueueHandoverRule handover() {
        return positions.handover();
    }

    @Override
    public @Nullable Redirect decide(PullMessage pull, QueueCaller caller) {
        QueueName queue = new QueueName(caller.topic(), caller.queueId());
        long connectionId = caller.connection().id();
        // A consumer that is assigned its queues may pull before any heartbeat names its topic.
        if (caller.kind() == QueueCaller.Kind.LITE_PULL
                && positions.endLookups().isFirstPull(caller)
                && groups.test(caller.group())) {
            positions.starts().restarted(caller.group(), caller.topic());
        }
        if (pull.has(PullMessage.COMMIT)) {
            long offset = pull.commitOffset();
            boolean isContinuation = clients.positions().committed(caller.group(), queue, connectionId, offset);
            tryCommit(caller.group(), queue, offset, () -> positions.commit(caller, offset, isContinuation, false));
        }
        long groupOffset =
                offsets.find(caller.group(), caller.topic(), caller.queueId()).orElse(0);
        boolean isStale =
                clients.positions().isStalePull(caller.group(), queue, connectionId, pull.queueOffset(), groupOffset);
        return decide(pull, caller, isStale, Buffer.UNFINISHED);
    }

    @Override
    public @Nullable Redirect decideAgain(PullMessage pull, QueueCaller caller) {
        return decide(pull, caller, false, Buffer.UNKNOWN);
    }

    private @Nullable Redirect decide(PullMessage pull, QueueCaller caller, boolean isStale, Buffer ifBehind) {
        long finishedTo = pull.has(PullMessage.COMMIT) ? pull.commitOffset() : 0;
        Buffer buffer = finishedTo >= pull.queueOffset() ? Buffer.EMPTY : ifBehind;
        SubscriptionTime subscribed =
                caller.kind() == QueueCaller.Kind.BROADCAST ? broadcasts.of(pull, caller) : SubscriptionTime.UNKNOWN;
        Redirect redirect = positions.pull(caller, pull.queueOffset(), isStale, buffer, subscribed);
        if (redirect != null && redirect.crossesBreak() && logLimiter.allows()) {
            LOG.warn(
                    "consumer moved back because its offset is from before a break group=[{}] topic=[{}] queue=[{}]"
                            + " offset=[{}] to=[{}]",
                    Quoted.bounded(caller.group()),
                    Quoted.bounded(caller.topic()),
                    caller.queueId(),
                    pull.queueOffset(),
                    redirect.offset());
        }
        return redirect;
    }

    @Override
    public OptionalLong findReset(String group, String topic, int queueId) {
        return offsets.findReset(group, topic, queueId);
    }

    private void tryCommit(String group, QueueName queue, long offset, Runnable commit) {
        try {
            if (!groups.test(group)) {
                throw new RequestFailed(
                        ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                        "there is no such group yet; a heartbeat creates it, or mqadmin updateSubGroup");
            }
            commit.run();
        } catch (RequestFailed refusal) {
            // The pull is still served, because its response has no field for this error.
            if (logLimiter.allows()) {
                LOG.warn(
                        "commit of a pull refused group=[{}] topic=[{}] queue=[{}] offset=[{}] reason=[{}]",
                        Quoted.bounded(group),
                        Quoted.bounded(queue.topic()),
                        queue.queueId(),
                        offset,
                        refusal.remark());
            }
        }
    }

    @Override
    public void pulled(String group, String topic, int queueId, long from, long next, long connectionId) {
        positions.delivered(connectionId, group, topic, queueId, next);
        if (groups.test(group)) {
            offsets.pulled(group, topic, queueId, from, next);
            if (next > from) {
                positions.starts().delivered(group, topic, connectionId);
            }
            long groupOffset = offsets.find(group, topic, queueId).orElse(0);
            clients.positions().pulled(group, new QueueName(topic, queueId), connectionId, from, next, groupOffset);
            stuck.pulled(group, topic, queueId, connectionId);
        }
    }
}
