package io.pharos.broker.consume.pull;

import io.pharos.broker.state.position.Positions;
import io.pharos.broker.state.position.QueueCaller;
import io.pharos.broker.state.position.QueueHandoverRule;
import io.pharos.broker.state.position.Redirect;
import io.pharos.protocol.broker.PullMessage;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The consumer offset operations that pulls need. Thread-safe. */
public interface PullProgress {

    /**
     * Records a pull from a consumer, which may not have sent a heartbeat yet.
     *
     * @throws io.pharos.protocol.frame.RequestFailed if its heartbeat was rejected
     */
    void asked(String group, String topic, int queueId, long connectionId);

    /** Records why a pull was rejected, for the diagnosis of stuck queues. */
    void refused(String group, String topic, int queueId, long connectionId, String remark);

    /** Returns the target of a pending offset reset; empty if there is none. */
    OptionalLong findReset(String group, String topic, int queueId);

    /** The generation that a response to Pharos's client names; null on a slave that does not know the one that was sent. */
    @Nullable
    String generation(String topic, @Nullable String sent);

    /** The id of a group's member on a connection; null before its heartbeat. */
    @Nullable
    String clientId(String group, long connectionId);

    /** See {@link Positions#isDoubted}. */
    boolean isDoubted(PullMessage pull, QueueCaller caller);

    /** Whether {@link #decide} may read from disk. */
    boolean mayBlock(PullMessage pull, QueueCaller caller);

    /** What a group's member on a connection does with a redirect, if it is one of Apache RocketMQ's broadcasting consumers. */
    QueueCaller.Client broadcastingClient(String group, long connectionId);

    QueueHandoverRule handover();

    /** Applies the commit that a pull carries, and decides on the pull. Returns null if it is served. */
    @Nullable
    Redirect decide(PullMessage pull, QueueCaller caller);

    /** Decides on a waiting pull after a reset, or after the deletion of its topic. Returns null if it is still served. */
    @Nullable
    Redirect decideAgain(PullMessage pull, QueueCaller caller);

    /** Records that a pull at {@code from} was served, and that the next one should start at {@code next}. */
    void pulled(String group, String topic, int queueId, long from, long next, long connectionId);
}
