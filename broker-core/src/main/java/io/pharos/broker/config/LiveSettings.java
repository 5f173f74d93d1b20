package io.pharos.broker.config;

import io.pharos.server.config.Settings;
import io.pharos.store.RetentionSettings;
import java.time.Duration;

/**
 * The settings that may change while the broker runs. Immutable; a change creates a new record. Each component is the
 * key of the same name in {@link BrokerKeys}.
 *
 * @param retention built from {@code fileReservedTime}, {@code deleteWhen} and the disk usage limits
 */
public record LiveSettings(
        int brokerPermission,
        int maxMessageSize,
        boolean autoCreateTopicEnable,
        boolean autoCreateSubscriptionGroup,
        RetentionSettings retention) {

    /**
     * Extracts the live settings from a configuration.
     *
     * @throws IllegalArgumentException for an invalid hour or disk usage limit; the message names it
     */
    public static LiveSettings of(Settings config) {
        return new LiveSettings(
                config.whole(BrokerKeys.BROKER_PERMISSION),
                config.whole(BrokerKeys.MAX_MESSAGE_SIZE),
                config.get(BrokerKeys.AUTO_CREATE_TOPIC_ENABLE),
                config.get(BrokerKeys.AUTO_CREATE_SUBSCRIPTION_GROUP),
                retention(config));
    }

    private static RetentionSettings retention(Settings config) {
        int force = config.whole(BrokerKeys.DISK_SPACE_CLEAN_FORCIBLY_RATIO);
        return new RetentionSettings(
                Duration.ofHours(config.get(BrokerKeys.FILE_RESERVED_TIME)),
                RetentionSettings.hours(config.get(BrokerKeys.DELETE_WHEN)),
                config.whole(BrokerKeys.DISK_MAX_USED_SPACE_RATIO),
                force,
                Math.max(force, config.whole(BrokerKeys.DISK_SPACE_WARNING_LEVEL_RATIO)),
                config.get(BrokerKeys.CLEAN_FILE_FORCIBLY_ENABLE));
    }
}
