package io.pharos.nameserver.config;

import io.pharos.server.config.Settings;

/**
 * The settings that request handlers read and that can change at run time. Immutable; an update creates a new record.
 * Each component is the key of the same name in {@link NameServerKeys}.
 */
public record LiveSettings(
        boolean orderMessageEnable,
        boolean returnOrderTopicConfigToBroker,
        boolean supportActingMaster,
        boolean enableAllTopicList,
        boolean enableTopicList,
        boolean notifyMinBrokerIdChanged,
        boolean needWaitForService,
        long waitSecondsForService) {

    /** Extracts the live settings from a configuration. */
    public static LiveSettings of(Settings config) {
        return new LiveSettings(
                config.get(NameServerKeys.ORDER_MESSAGE_ENABLE),
                config.get(NameServerKeys.RETURN_ORDER_TOPIC_CONFIG),
                config.get(NameServerKeys.SUPPORT_ACTING_MASTER),
                config.get(NameServerKeys.ENABLE_ALL_TOPIC_LIST),
                config.get(NameServerKeys.ENABLE_TOPIC_LIST),
                config.get(NameServerKeys.NOTIFY_MIN_BROKER_ID),
                config.get(NameServerKeys.NEED_WAIT),
                config.get(NameServerKeys.WAIT_SECONDS));
    }
}
