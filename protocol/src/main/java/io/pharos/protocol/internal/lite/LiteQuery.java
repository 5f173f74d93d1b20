package io.pharos.protocol.internal.lite;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import java.util.Objects;

/**
 * The queries of {@code mqadmin} about lite topics, 200074 to 200079. Each response is JSON. Source: Apache RocketMQ's
 * {@code LiteManagerProcessor}. Texts that a kind does not have are empty.
 *
 * @param limit the most names in the response
 */
public record LiteQuery(Kind kind, String topic, String group, String liteTopic, String clientId, int limit)
        implements Request {
    public static final RequestSpec<LiteQuery> BROKER = spec(200_074, "GET_BROKER_LITE_INFO", Kind.BROKER);
    public static final RequestSpec<LiteQuery> PARENT = spec(200_075, "GET_PARENT_TOPIC_INFO", Kind.PARENT);
    public static final RequestSpec<LiteQuery> NAME = spec(200_076, "GET_LITE_TOPIC_INFO", Kind.NAME);
    public static final RequestSpec<LiteQuery> CLIENT = spec(200_077, "GET_LITE_CLIENT_INFO", Kind.CLIENT);
    public static final RequestSpec<LiteQuery> GROUP = spec(200_078, "GET_LITE_GROUP_INFO", Kind.GROUP);
    public static final RequestSpec<LiteQuery> DISPATCH = spec(200_079, "TRIGGER_LITE_DISPATCH", Kind.DISPATCH);

    private static final int DEFAULT_CLIENT_NAMES = 1_000;

    /** The subject of the query. */
    public enum Kind {
        BROKER,
        PARENT,
        NAME,
        CLIENT,
        GROUP,
        /** No query: the broker looks for pending messages of a group. */
        DISPATCH
    }

    private static RequestSpec<LiteQuery> spec(int code, String name, Kind kind) {
        return new RequestSpec<>(code, name, command -> decode(kind, new FieldReader(name, command.ext())));
    }

    private static LiteQuery decode(Kind kind, FieldReader fields) {
        return switch (kind) {
            case BROKER -> new LiteQuery(kind, "", "", "", "", 0);
            case PARENT -> new LiteQuery(kind, fields.text("topic"), "", "", "", 0);
            case NAME -> new LiteQuery(kind, fields.text("parentTopic"), "", fields.text("liteTopic"), "", 0);
            case CLIENT ->
                new LiteQuery(
                        kind,
                        fields.text("parentTopic"),
                        fields.text("group"),
                        "",
                        fields.text("clientId"),
                        fields.intOr("maxCount", DEFAULT_CLIENT_NAMES));
            case GROUP, DISPATCH ->
                new LiteQuery(
                        kind,
                        "",
                        fields.text("group"),
                        Objects.requireNonNullElse(fields.optionalText("liteTopic"), ""),
                        "",
                        fields.intOr("topK", 0));
        };
    }

    @Override
    public RequestSpec<LiteQuery> spec() {
        return switch (kind) {
            case BROKER -> BROKER;
            case PARENT -> PARENT;
            case NAME -> NAME;
            case CLIENT -> CLIENT;
            case GROUP -> GROUP;
            case DISPATCH -> DISPATCH;
        };
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put(kind == Kind.PARENT ? "topic" : "parentTopic", topic)
                .put("group", group)
                .put("liteTopic", liteTopic)
                .put("clientId", clientId)
                .put(kind == Kind.CLIENT ? "maxCount" : "topK", limit)
                .build();
    }
}
