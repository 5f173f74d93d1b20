package io.pharos.protocol.internal.lite;

import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One change of a client's subscriptions. Source: Apache RocketMQ's {@code LiteSubscriptionDTO}.
 *
 * @param start where the group continues in the names that {@link Action#PARTIAL_ADD} adds; null for where it is
 */
public record LiteSubscription(
        Action action,
        String clientId,
        String group,
        String topic,
        @Field("liteTopicSet") List<String> names,
        @Field("offsetOption") @Nullable Start start) {
    private static final String WHAT = "lite subscription";
    private static final int MAX_CLIENT_ID_CHARS = 255;

    /** What happens to the client's set of names. */
    public enum Action {
        PARTIAL_ADD,
        PARTIAL_REMOVE,
        /** Replaces the set. */
        COMPLETE_ADD,
        /** Empties the set. */
        COMPLETE_REMOVE
    }

    /** An offset option. Source: Apache RocketMQ's {@code OffsetOption}. */
    public record Start(Type type, long value) {
        /** The values of {@link Type#POLICY}. */
        public static final int LAST = 0;

        public static final int MIN = 1;
        public static final int MAX = 2;

        /** What the value is. */
        public enum Type {
            POLICY,
            OFFSET,
            TAIL_N,
            TIMESTAMP
        }

        /** Throws {@link RequestFailed} 29 for a value that the type does not have. */
        public Start {
            if (value < 0 || (type == Type.POLICY && value > MAX)) {
                throw invalid("the offset option " + type + " cannot be " + value + "; it must be "
                        + (type == Type.POLICY ? "0 (LAST), 1 (MIN) or 2 (MAX)" : "at least 0"));
            }
        }
    }

    public LiteSubscription {
        names = List.copyOf(names);
    }

    /** Returns a valid id, or throws {@link RequestFailed} 29. */
    public static String checkedClientId(String id) {
        if (id.isEmpty() || id.length() > MAX_CLIENT_ID_CHARS) {
            throw invalid("clientId must have 1 to " + MAX_CLIENT_ID_CHARS + " characters");
        }
        return id;
    }

    static LiteSubscription read(JsonParser json, int maxNames) throws IOException {
        Map<String, String> fields = new HashMap<>();
        List<String> names = new ArrayList<>();
        Json.Member scalar = (name, value) -> {
            switch (name) {
                case "action", "clientId", "group", "topic", "type", "value" ->
                    fields.put(name, Objects.requireNonNullElse(Json.text(value), ""));
                default -> value.skipChildren();
            }
        };
        Json.object(WHAT, json, (name, value) -> {
            switch (name) {
                case "liteTopicSet" ->
                    Json.list(WHAT, value, element -> {
                        if (names.size() >= maxNames) {
                            throw new RequestFailed(
                                    LiteTopics.TOO_MANY_SUBSCRIPTIONS,
                                    "the request has too many lite topics; subscribe to fewer");
                        }
                        names.add(Objects.requireNonNullElse(Json.text(element), ""));
                    });
                case "offsetOption" -> Json.object(WHAT, value, scalar);
                default -> scalar.read(name, value);
            }
        });
        String type = fields.get("type");
        return new LiteSubscription(
                named(Action.class, fields.getOrDefault("action", "")),
                checkedClientId(fields.getOrDefault("clientId", "")),
                fields.getOrDefault("group", ""),
                fields.getOrDefault("topic", ""),
                names,
                type == null
                        ? null
                        : new Start(
                                named(Start.Type.class, type), Json.parse(WHAT, fields.getOrDefault("value", "0"))));
    }

    static <E extends Enum<E>> E named(Class<E> type, String name) {
        return Stream.of(type.getEnumConstants())
                .filter(constant -> constant.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        invalid("[" + Quoted.bounded(name) + "] is not one of " + List.of(type.getEnumConstants())));
    }

    private static RequestFailed invalid(String why) {
        return new RequestFailed(ResponseCode.INVALID_PARAMETER, why);
    }
}
