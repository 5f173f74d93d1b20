package io.pharos.admin.internal.group;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.broker.GroupConfig;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The settings that a command gives a group. Those that are null, and attributes that are not named, stay as they are.
 *
 * @param ordered whether gRPC consumers receive each queue in order
 */
public record GroupChange(
        @Nullable Integer maxRetries, @Nullable Boolean ordered, Map<String, String> attributes) {
    /** Whether it names no setting. */
    public boolean isEmpty() {
        return maxRetries == null && ordered == null && attributes.isEmpty();
    }

    void check() {
        if (maxRetries != null && maxRetries < 0) {
            throw AdminException.invalid("the number of retries must not be negative");
        }
    }

    void store(BrokerClient broker, GroupConfig before) {
        broker.putGroup(
                before.withAttributes(attributes)
                        .withOrder(Objects.requireNonNullElse(ordered, before.consumeMessageOrderly())),
                Objects.requireNonNullElse(maxRetries, before.retryMaxTimes()));
    }

    /** Throws unless a group has these settings. */
    void requireEqualTo(GroupConfig existing) {
        if (maxRetries != null && maxRetries != existing.retryMaxTimes()) {
            throw AdminException.rejected("already exists with " + existing.retryMaxTimes() + " retries");
        }
        if (ordered != null && ordered != existing.consumeMessageOrderly()) {
            throw AdminException.rejected(
                    "already exists " + (ordered ? "without" : "with") + " order; run 'pharos group update "
                            + existing.name() + (ordered ? " --ordered'" : " --no-ordered'"));
        }
        if (!existing.attributes().entrySet().containsAll(attributes.entrySet())) {
            throw AdminException.rejected(
                    "already exists with the attributes " + existing.attributes() + "; run 'pharos group update'");
        }
    }

    /** Apache RocketMQ 4.9 keeps neither attributes nor the order, so only the retry limit is compared. */
    boolean isStoredIn(@Nullable GroupConfig group) {
        return group != null && (maxRetries == null || maxRetries == group.retryMaxTimes());
    }
}
