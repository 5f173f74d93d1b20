package io.pharos.broker.state.registration;

import io.pharos.base.Clock;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.internal.roster.WipedPermission;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns while {@code mqadmin wipeWritePerm} keeps producers away, which a restart would end under Apache RocketMQ. Thread-safe. */
final class FenceWarning {
    private static final Duration PERIOD = Duration.ofMinutes(5);

    private static final Logger LOG = LoggerFactory.getLogger(FenceWarning.class);

    private final String brokerName;
    private final Clock clock;
    private @Nullable Long warnedNanos;

    FenceWarning(String brokerName, Clock clock) {
        this.brokerName = brokerName;
        this.clock = clock;
    }

    /** Takes the fields of a response to a registration. */
    synchronized void check(ExtFields response) {
        long now = clock.monotonicNanos();
        if (response.get(WipedPermission.FIELD) == null
                || (warnedNanos != null && now - warnedNanos < PERIOD.toNanos())) {
            return;
        }
        warnedNanos = now;
        LOG.warn(
                "producers send nothing to this broker group, because 'mqadmin wipeWritePerm' has set a fence, which neither a restart"
                        + " nor 'updateTopicPerm' lifts; run 'mqadmin addWritePerm -b {}' or 'pharos fence lift {}'",
                brokerName,
                brokerName);
    }
}
