package io.pharos.console.internal.api;

import io.javalin.http.HandlerType;
import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.cluster.Repair;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.group.MessageSkip;
import io.pharos.admin.internal.group.TopicForgetting;
import io.pharos.admin.internal.message.DeadLetterDrop;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.admin.internal.topic.TopicPurge;
import io.pharos.console.internal.http.Input;
import io.pharos.console.internal.http.Routes;
import java.util.List;
import java.util.function.Function;

/** Purges topics, skips messages, drops dead letters, and makes groups forget topics. A GET previews what a POST does. */
final class RepairApi {
    private final AdminClient writer;

    RepairApi(AdminClient writer) {
        this.writer = writer;
    }

    void register(Routes routes) {
        String purge = "/api/topics/{topic}/purge";
        routes.read(purge, input -> preview(purge(input.allow("cluster", "before"))));
        routes.change(HandlerType.POST, purge, input -> {
            TopicPurge plan = purge(input.allow("cluster", "before", "previewed"));
            return input.has("previewed") ? plan.applyWithin(input.offsets("previewed")) : plan.apply();
        });
        String skip = "/api/groups/{group}/skip";
        routes.read(skip, input -> preview(skip(input)));
        routes.change(HandlerType.POST, skip, input -> {
            // Without it, a repeated request would skip the next message too.
            input.required("offset");
            return skip(input).apply();
        });
        register(routes, "/api/groups/{group}/forget", this::forget);
        register(routes, "/api/groups/{group}/dead-letters/drop", this::drop);
    }

    private static void register(Routes routes, String path, Function<Input, Repair> planner) {
        routes.read(path, input -> preview(planner.apply(input)));
        routes.change(HandlerType.POST, path, input -> planner.apply(input).apply());
    }

    private static Object preview(Repair repair) {
        return Routes.report("preview", new Partial<>(repair.preview(), List.of()));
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

    private Repair skip(Input input) {
        input.allow("topic", "broker", "queueId", "offset").required("queueId");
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

    private Repair drop(Input input) {
        return new DeadLetterDrop(
                writer, input.path("group"), input.allow("ids").list("ids"));
    }
}
