package io.pharos.app.cli;

import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.internal.lifetime.TopicHold;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.message.TopicType;
import io.pharos.protocol.internal.order.Gathering;
import io.pharos.protocol.internal.pause.GroupPause;
import io.pharos.protocol.internal.pop.UnorderedRead;
import io.pharos.protocol.internal.storage.ReserveTime;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Converts the attributes of topics and groups, as people write them, to the form that brokers store. */
public final class AttributeText {
    private AttributeText() {}

    /** A value that is not understood stays as it is, so that the broker's rules explain it. */
    public static Map<String, String> normalize(Map<String, String> written) {
        Map<String, String> attributes = new LinkedHashMap<>();
        written.forEach((key, value) -> {
            // mqadmin marks an attribute that it sets with a plus sign.
            String name = key.startsWith("+") ? key.substring(1) : key;
            if (attributes.put(name, valueOf(name, value)) != null) {
                throw AdminException.invalid("attribute [" + Quoted.bounded(name) + "] appears twice; remove one");
            }
        });
        return attributes;
    }

    private static String valueOf(String name, String value) {
        return switch (name) {
            case "message.type", "cleanup.policy" -> value.toUpperCase(Locale.ROOT);
            case Gathering.ATTRIBUTE -> value.toLowerCase(Locale.ROOT);
            case TopicType.ATTRIBUTE ->
                Stream.of(TopicType.ORDINARY, TopicType.BATCHED)
                        .filter(value::equalsIgnoreCase)
                        .findFirst()
                        .orElse(value);
            case ReserveTime.ATTRIBUTE -> orElse(ReserveTime.parseText(value), value);
            case LiteTopics.EXPIRATION_ATTRIBUTE -> orElse(minutes(value), value);
            case TopicHold.GROUPS_ATTRIBUTE -> value.replaceAll(" *[,;] *", TopicHold.SEPARATOR);
            case PopMode.BROADCAST,
                    TimeToLive.DEAD_LETTER_ATTRIBUTE,
                    GroupPause.ATTRIBUTE,
                    LaneSettings.CLOSED,
                    UnorderedRead.CHECK_ATTRIBUTE,
                    LiteGroup.RESET_ON_EVICTION,
                    LiteGroup.RESET_ON_UNSUBSCRIBE ->
                flag(value).map(String::valueOf).orElse(value);
            case LaneSettings.PERCENT -> value.replaceFirst("(?<=[0-9]) ?%$", "");
            default -> value;
        };
    }

    /** Reads {@code true}, {@code false}, {@code yes} or {@code no}, in any case. */
    public static Optional<Boolean> flag(String text) {
        return text.matches("(?i)true|false|yes|no") ? Optional.of(text.matches("(?i)true|yes")) : Optional.empty();
    }

    private static String orElse(OptionalLong number, String value) {
        return number.isPresent() ? Long.toString(number.getAsLong()) : value;
    }

    private static OptionalLong minutes(String text) {
        return text.matches("[1-9][0-9]{0,3}[mhd]")
                ? OptionalLong.of(Times.duration(text).toMinutes())
                : OptionalLong.empty();
    }
}
