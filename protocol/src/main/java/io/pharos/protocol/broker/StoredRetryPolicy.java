package io.pharos.protocol.broker;

import io.pharos.protocol.internal.backoff.ApacheBackoff;
import io.pharos.protocol.internal.backoff.RetryBackoff;
import io.pharos.protocol.internal.retry.RetryPolicy;
import java.util.Map;

/** Keeps the members and the attribute that store a group's retry policy consistent when the group changes. */
final class StoredRetryPolicy {
    private StoredRetryPolicy() {}

    /**
     * Corrects the attributes and the other members that a request has resulted in.
     *
     * @throws io.pharos.protocol.frame.RequestFailed if a group with a backoff gets a malformed {@code groupRetryPolicy}
     */
    static void reconcile(
            GroupConfig before, int maxRetries, Map<String, String> attributes, Map<String, String> others) {
        // A request of mqadmin lacks the member. If that ended the limit, a lower number would give more retries.
        String earlier = Integer.toString(before.retryMaxTimes());
        if (earlier.equals(before.others().get(RetryPolicy.LIMIT_MEMBER))
                && earlier.equals(others.get(RetryPolicy.LIMIT_MEMBER))
                && maxRetries != RetryPolicy.DEFAULT_RETRIES) {
            others.put(RetryPolicy.LIMIT_MEMBER, Integer.toString(maxRetries));
        }
        if (maxRetries < 0 || !Integer.toString(maxRetries).equals(others.get(RetryPolicy.LIMIT_MEMBER))) {
            others.remove(RetryPolicy.LIMIT_MEMBER);
        }
        RetryBackoff old = RetryBackoff.in(before.attributes());
        RetryBackoff next = RetryBackoff.in(attributes);
        if (old != null && (next == null || next.equals(old))) {
            ApacheBackoff requested = ApacheBackoff.in(others);
            // mqadmin sends the default with every update, so that ends the backoff only together with the limit.
            boolean ends = requested.equals(ApacheBackoff.DEFAULT)
                    ? maxRetries == RetryPolicy.DEFAULT_RETRIES
                            && before.others().containsKey(RetryPolicy.LIMIT_MEMBER)
                    : !requested.equals(ApacheBackoff.of(old));
            if (ends) {
                attributes.remove(RetryBackoff.ATTRIBUTE);
                return;
            }
        }
        if (old != null || next != null) {
            others.put(ApacheBackoff.MEMBER, (next == null ? ApacheBackoff.DEFAULT : ApacheBackoff.of(next)).json());
        }
    }
}
