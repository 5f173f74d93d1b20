package io.pharos.client.consumer;

import io.pharos.client.internal.Arguments;
import io.pharos.client.internal.Children;
import io.pharos.protocol.broker.MessageQueue;
import java.util.List;

/**
 * A running consumer that calls a listener. Its threads keep the JVM alive until it is closed. Thread-safe.
 *
 * <p>A member that gets the retry of a topic that it does not subscribe to counts it as failed, and does not call its
 * listener.
 *
 * <p>If a broker is unavailable, a pop listener repeats its acknowledgements and retry requests for one invisible time.
 */
public final class PushConsumer implements AutoCloseable {
    final ListenerDispatcher dispatcher;

    private final Children siblings;
    private volatile boolean paused;

    PushConsumer(ListenerDispatcher dispatcher, Children siblings) {
        this.dispatcher = dispatcher;
        this.siblings = siblings;
    }

    /** The id under which brokers list this member. They do not list a consumer that pops. */
    public String clientId() {
        return dispatcher.clientId();
    }

    /** The queues assigned to this member now, those of the group's retry topic included. A consumer that pops has none. */
    public List<MessageQueue> assignment() {
        return dispatcher.assignment();
    }

    /**
     * For a health check: throws if brokers refuse this consumer's requests, or one of its topics has no readable queue.
     * It does not throw for a consumer that waits for a message, for a quota, or for a missing topic or broker;
     * {@code PharosClient.checkConnection} reports the last two. Waits up to a request timeout for the first pulls.
     *
     * @throws PharosException with the reason why messages cannot be fetched
     */
    public void checkFetching() {
        dispatcher.checkFetching();
    }

    /**
     * Starts no further listener call until {@link #resume}. Running calls finish. The consumer keeps its queues, so the
     * group does not rebalance.
     */
    public synchronized void pause() {
        paused = true;
        dispatcher.setPaused(true);
    }

    /** Continues after {@link #pause}. */
    public synchronized void resume() {
        paused = false;
        dispatcher.setPaused(false);
    }

    /** Whether it has been paused, and not resumed since. */
    public boolean isPaused() {
        return paused;
    }

    /**
     * Moves this member's queues to their start, their end, or a time, and commits that. Pending retries in the group's retry topic stay.
     * Running calls finish, but their outcome is ignored.
     *
     * @throws InvalidArgumentException if the consumer pops
     * @throws PharosException if a broker fails. If only a commit has failed, the consumer has moved, and repeats the commit
     */
    public void seek(StartPosition position) {
        dispatcher.seek(position);
    }

    /** As {@link #seek(StartPosition)}, for one queue of {@link #assignment}. */
    public void seek(MessageQueue queue, long offset) {
        Arguments.require(offset >= 0, "an offset cannot be negative; use a StartPosition for the ends of a queue");
        dispatcher.seek(queue, offset);
    }

    /**
     * Stops delivery, waits for running listeners and open acknowledgments, commits the offsets and unregisters at every
     * broker. Listeners that outlast the close timeout are interrupted. Called from a listener, it stops delivery and does
     * the rest in the background.
     */
    @Override
    public void close() {
        if (dispatcher.isListenerThread()) {
            dispatcher.stopDelivery();
            new Thread(this::close, "pharos-consumer-close").start();
            return;
        }
        dispatcher.close();
        siblings.remove(this);
    }
}
