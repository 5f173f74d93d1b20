package io.pharos.grpc;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Settings;
import io.pharos.base.Scheduler;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.protocol.broker.GroupConfig;
import java.time.Duration;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Notifies a push consumer when its group's retry policy changes. The SDKs ask for it only every five minutes. */
final class RetryPolicyWatch {
    private static final Duration PERIOD = Duration.ofSeconds(2);

    private final BrokerCore core;
    private final String group;
    private final Sdk sdk;
    private final Predicate<Settings> send;
    private Settings sent;
    private @Nullable GroupConfig checked;

    private RetryPolicyWatch(BrokerCore core, Settings completed, Sdk sdk, Predicate<Settings> send) {
        this.core = core;
        this.sdk = sdk;
        this.send = send;
        group = completed.getSubscription().getGroup().getName();
        sent = SdkSettings.serverPart(completed);
    }

    /** {@code send} returns false if the client does not read its stream now. */
    static Scheduler.Cancellation start(BrokerCore core, Settings completed, Sdk sdk, Predicate<Settings> send) {
        ClientType type = completed.getClientType();
        if (type != ClientType.PUSH_CONSUMER && type != ClientType.LITE_PUSH_CONSUMER) {
            return () -> {};
        }
        return core.timer().every(PERIOD, new RetryPolicyWatch(core, completed, sdk, send)::check);
    }

    private void check() {
        GroupConfig config = core.group(group);
        if (config == null || config.equals(checked)) {
            return;
        }
        checked = config;
        Settings next =
                sent.toBuilder().setBackoffPolicy(RetryPolicies.of(config, sdk)).build();
        if (next.equals(sent) || send.test(next)) {
            sent = next;
        } else {
            checked = null;
        }
    }
}
