package io.pharos.protocol.internal.order;

import io.pharos.protocol.frame.Language;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.lite.LiteTopics;

/** The part of a route by which the producers of a topic choose their queues. The names are stored. */
public enum RouteUse {
    /** All of them take the list in {@code orderTopicConf} as it is, as Apache RocketMQ's Java client does. */
    ORDER_CONF,

    /** Some do not. The client for Go ignores that list, and Apache RocketMQ's proxy sorts it and drops its repeats. */
    QUEUES_ONLY;

    /** Judges a send that is no {@link KeyedSend}. The proxy calls itself a Java client, but its messages name their keys. */
    public static RouteUse ofSend(Language language, String properties) {
        return language == Language.JAVA
                        && !properties.contains(PopMode.ORDERING_KEY)
                        && !properties.contains(LiteTopics.PROPERTY)
                ? ORDER_CONF
                : QUEUES_ONLY;
    }
}
