package io.pharos.console.api;

import io.javalin.http.HandlerType;
import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.cluster.Repair;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.group.MessageSkip;
import io.pharos.admin.internal.group.TopicForgetting;
import io.pharos.admin.internal.message.MessageFinder;
import io.pharos.admin.internal.message.MessagePreview;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.admin.internal.topic.TopicPurge;
import io.pharos.console.http.ApiRoutes;
import io.pharos.console.http.Input;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Purges topics, skips messages, and makes groups forget topics. A GET previews what a POST does. */
final class RepairApi {
    private final AdminClient writer;

    RepairApi(AdminClient writer) {
        this.writer = writer;
    }

    void register(ApiRoutes routes) {
        String purge = "/api/topics/{topic}/purge";
        routes.read(purge, input -> {
            TopicPurge plan = purge(input.allow("cluster", "before"));
            return Map.of("preview", plan.preview(), "topicId", plan.topicId(), "failures", List.of());
        });
        routes.change(HandlerType.POST, purge, input -> {
            TopicPurge plan = purge(input.allow("cluster", "before", "previewed", "topicId"));
            requireSame(input, "topicId", plan.topicId());
            return input.has("previewed") ? plan.applyWithin(input.offsets("previewed")) : plan.apply();
        });
        String skip = "/api/groups/{group}/skip";
        routes.read(skip, input -> withMessage(writer, skip(input)));
        routes.change(HandlerType.POST, skip, input -> {
            // Without it, a repeated request would skip the next message too.
            input.required("offset");
            MessageSkip plan = skip(input);
            requireSame(input, "id", plan.message().id());
            return plan.apply();
        });
        register(routes, "/api/groups/{group}/forget", this::forget);
    }

    private static void register(ApiRoutes routes, String path, Function<Input, Repair> planner) {
        routes.read(path, input -> preview(planner.apply(input)));
        routes.change(HandlerType.POST, path, input -> planner.apply(input).apply());
    }

    /** In a recreated topic, the offsets of a preview belong to other messages. */
    private static void requireSame(Input input, String name, String current) {
        if (input.has(name) && !input.required(name).equals(current)) {
            throw AdminException.rejected("the topic has changed since the preview; check the new preview");
        }
    }

    static Object preview(Repair repair) {
        return ApiRoutes.report("preview", new Partial<>(repair.preview(), List.of()));
    }

    private static Scope wholeCluster(Input input) {
        return new Scope(input.text("cluster"), List.of());
    }

    private TopicPurge purge(Input input) {
        if (input.has("before")) {
            // An empty time must not mean "all".
            input.required("before");
        }
        return new TopicPurge(writer, wholeCluster(input), input.path("topic"), input.time("before"));
    }

    private MessageSkip skip(Input input) {
        input.allow("topic", "broker", "queueId", "offset", "id").required("queueId");
        return new MessageSkip(
                writer,
                new Scope(null, input.list("broker")),
                new GroupTopic(input.path("group"), input.required("topic")),
                input.integer("queueId", 0, Integer.MAX_VALUE, 0),
                input.offset("offset"));
    }

    private Repair forget(Input input) {
        input.allow("topic", "cluster");
        return new TopicForgetting(
                writer, wholeCluster(input), new GroupTopic(input.path("group"), input.required("topic")));
    }

    /** A preview with the first message that it concerns, so that nobody removes one unseen. */
    static Object withMessage(AdminClient client, Repair repair) {
        List<Repair.Effect> effects = repair.preview();
        List<Map<String, Object>> first = effects.stream()
                .limit(1)
                .flatMap(at -> new MessageFinder(client).at(at.broker(), at.topic(), at.queueId(), at.from()).stream())
                .map(MessagePreview::of)
                .map(MessageApi::json)
                .toList();
        return Map.of("preview", effects, "messages", first, "failures", List.of());
    }
}
