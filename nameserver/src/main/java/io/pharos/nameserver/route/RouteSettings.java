package io.pharos.nameserver.route;

import io.pharos.protocol.internal.order.Slots;
import java.time.Duration;
import java.util.Map;

/**
 * The part of the configuration that routes depend on. Immutable; replaced as a whole by {@link Routes#configure}.
 *
 * @param supportActingMaster show the smallest slave of a group without master as its master
 * @param notifyMinBrokerIdChanged notify the members of a group when its smallest id changes
 * @param orderConf order configuration by topic (the namespace {@code ORDER_TOPIC_CONFIG}); empty if route responses
 *     carry none; immutable, not copied
 * @param serviceWait the time after startup during which possibly incomplete responses are withheld; zero for none
 * @param defaultTimeout the positive timeout of a broker that registers without one
 * @param liveness the settings of broker failure detection
 * @param slots the fixed slots by topic; immutable, not copied.
 */
public record RouteSettings(
        boolean supportActingMaster,
        boolean notifyMinBrokerIdChanged,
        Map<String, String> orderConf,
        Duration serviceWait,
        Duration defaultTimeout,
        Liveness liveness,
        Map<String, Slots> slots) {
    /** Apache RocketMQ's defaults. */
    public static final RouteSettings DEFAULT =
            new RouteSettings(false, false, Map.of(), Duration.ZERO, Duration.ofMinutes(2), Liveness.DEADLINES_ALONE);

    /** Creates settings without slots. */
    public RouteSettings(
            boolean supportActingMaster,
            boolean notifyMinBrokerIdChanged,
            Map<String, String> orderConf,
            Duration serviceWait,
            Duration defaultTimeout,
            Liveness liveness) {
        this(supportActingMaster, notifyMinBrokerIdChanged, orderConf, serviceWait, defaultTimeout, liveness, Map.of());
    }
}
