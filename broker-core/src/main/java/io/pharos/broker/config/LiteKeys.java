package io.pharos.broker.config;

import static io.pharos.server.config.ConfigKey.number;

import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.ConfigKey.Use;
import java.time.Duration;
import java.util.List;

/** The broker's keys for lite topics. */
public final class LiteKeys {
    private static final long MAX_MILLIS = Duration.ofDays(30).toMillis();

    public static final ConfigKey<Long> MAX_SUBSCRIPTIONS = number(
            "maxLiteSubscriptionCount",
            100_000,
            0,
            Integer.MAX_VALUE,
            Use.LIVE,
            "Pairs of client and lite topic that the broker keeps.");
    public static final ConfigKey<Long> SUBSCRIPTION_TIMEOUT = number(
            "liteSubscriptionCheckTimeoutMills",
            180_000,
            1,
            MAX_MILLIS,
            Use.LIVE,
            "Milliseconds after which a client that neither receives nor subscribes loses its lite subscriptions.");
    public static final ConfigKey<Long> MIN_LIFETIME = number(
            "minLiteTTl",
            900_000,
            0,
            MAX_MILLIS,
            Use.LIVE,
            "Milliseconds after its last message, and after the broker has become the master, before which no lite topic expires.");

    public static final List<ConfigKey<?>> ALL = List.of(MAX_SUBSCRIPTIONS, SUBSCRIPTION_TIMEOUT, MIN_LIFETIME);

    private LiteKeys() {}
}
