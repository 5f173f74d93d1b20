package io.pharos.broker.client.session;

/** Names the subscriptions that need no pulls, so that their queues are not reported as stuck. */
@FunctionalInterface
public interface PullExemption {
    boolean isExempt(String group, String topic);
}
