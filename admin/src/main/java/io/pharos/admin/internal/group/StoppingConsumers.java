package io.pharos.admin.internal.group;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.GetGroupLag;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** Pop consumers do not unregister, so a broker needs time to notice that they have stopped. */
final class StoppingConsumers {
    private static final Duration DISCONNECT_TIMEOUT = Duration.ofSeconds(2);

    private StoppingConsumers() {}

    /** Waits until a group has no pop consumer at a broker. Returns the reason for a refusal if one keeps running. */
    static Optional<String> await(BrokerClient broker, String group) {
        Supplier<ExtFields> query =
                () -> broker.call(new GetGroupLag(group, null), ResponseCode.REQUEST_CODE_NOT_SUPPORTED)
                        .ext();
        ExtFields state =
                broker.client().poller().until(DISCONNECT_TIMEOUT, query, now -> !GetGroupLag.hasPopConsumers(now));
        Long lastHttpPop = GetGroupLag.lastHttpPopMillis(state);
        if (lastHttpPop != null) {
            // A script may receive and then delete its group. Only a further pop proves that a consumer runs.
            state = broker.client()
                    .poller()
                    .until(
                            GetGroupLag.HTTP_IDLE_TIME,
                            query,
                            now -> !Objects.equals(GetGroupLag.lastHttpPopMillis(now), lastHttpPop));
        }
        if (GetGroupLag.lastHttpPopMillis(state) != null) {
            return Optional.of("is being read over HTTP; stop those consumers, and let them finish their messages");
        }
        return GetGroupLag.hasPopConsumers(state)
                ? Optional.of("has running pop consumers; stop them first")
                : Optional.empty();
    }
}
