package io.pharos.broker.state.topic;

/** Receives the deletions of topics that no request on this broker completes: on a slave, in a replay, or after a timeout. */
@FunctionalInterface
public interface ReplayedDeletions {
    void deleted(String topic);
}
