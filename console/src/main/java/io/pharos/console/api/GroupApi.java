package io.pharos.console.api;

import io.javalin.http.HandlerType;
import io.pharos.admin.internal.access.NameCleanup;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.group.GroupChange;
import io.pharos.admin.internal.group.GroupPauses;
import io.pharos.admin.internal.group.LaneAdmin;
import io.pharos.admin.internal.group.OffsetReset;
import io.pharos.admin.internal.group.QueueAges;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.console.http.ApiException;
import io.pharos.console.http.ApiRoutes;
import io.pharos.console.http.Input;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The routes under {@code /api/groups}, except those for dead letters. */
final class GroupApi {
    private final AdminClient reader;
    private final AdminClient writer;
    private final ClusterReads snapshots;
    private final Supplier<GroupFacts> facts;

    GroupApi(AdminClient reader, AdminClient writer, ClusterReads snapshots, Supplier<GroupFacts> facts) {
        this.facts = facts;
        this.reader = reader;
        this.writer = writer;
        this.snapshots = snapshots;
    }

    void register(ApiRoutes routes) {
        routes.read("/api/groups", new GroupList(snapshots, facts)::read);
        routes.read("/api/groups/{group}", this::describe);
        routes.read(
                "/api/groups/{group}/reset",
                input -> ApiRoutes.report(
                        "preview",
                        new Partial<>(
                                plan(input.allow("topic", "to", "broker", "queueId", "offset"))
                                        .preview(),
                                List.of())));
        routes.change(HandlerType.POST, "/api/groups/{group}/reset", this::reset);
        routes.change(HandlerType.POST, "/api/groups/{group}/pause", input -> setPaused(input, true));
        routes.change(HandlerType.POST, "/api/groups/{group}/resume", input -> setPaused(input, false));
        routes.change(HandlerType.POST, "/api/groups", this::create);
        routes.change(HandlerType.PATCH, "/api/groups/{group}", this::update);
        routes.change(HandlerType.DELETE, "/api/groups/{group}", this::delete);
        routes.change(HandlerType.POST, "/api/groups/{group}/open", input -> setClosed(input, false));
        routes.change(HandlerType.POST, "/api/groups/{group}/close", input -> setClosed(input, true));
    }

    private List<Outcome> create(Input input) {
        String name = input.allow("name", "maxRetries", "backoff", "ordered", "attributes", "cluster")
                .required("name");
        Input.check("name", () -> ResourceNames.checkGroup(name));
        GroupChange settings = settings(input);
        return ApiException.requireSuccess(
                Input.at("cluster", () -> new GroupAdmin(writer).create(scope(input), name, settings)), "name");
    }

    private List<Outcome> update(Input input) {
        GroupChange change =
                settings(input.allow("maxRetries", "backoff", "ordered", "attributes", "removeAttributes", "cluster"));
        if (change.isEmpty()) {
            throw new ApiException(400, null, "give at least one setting to change");
        }
        return new GroupAdmin(writer).update(scope(input), input.path("group"), change);
    }

    private List<Outcome> setPaused(Input input, boolean paused) {
        return new GroupPauses(writer).set(scope(input.allow("cluster")), input.path("group"), paused);
    }

    private static GroupChange settings(Input input) {
        GroupChange change = new GroupChange(
                input.integer("maxRetries", 0, Integer.MAX_VALUE),
                input.has("ordered") ? Boolean.valueOf(input.flag("ordered")) : null,
                TopicApi.attributes(input),
                Set.copyOf(input.list("removeAttributes")));
        return Input.at("backoff", () -> change.withBackoff(input.text("backoff")));
    }

    private static Scope scope(Input input) {
        return new Scope(input.text("cluster"), List.of());
    }

    private List<Outcome> delete(Input input) {
        String cluster = input.allow("cluster").text("cluster");
        String group = input.path("group");
        return NameCleanup.deleteGroup(writer, cluster, group);
    }

    private List<Outcome> setClosed(Input input, boolean closed) {
        return new LaneAdmin(writer).setClosed(scope(input.allow("cluster")), input.path("group"), closed);
    }

    private Object describe(Input input) {
        String name = input.path("group");
        return ApiRoutes.report(
                "group",
                QueueAges.describe(reader, Scope.ALL, name)
                        .map(group -> facts.get().addTo(group, name)));
    }

    private List<Outcome> reset(Input input) {
        OffsetReset reset = plan(input.allow("topic", "to", "broker", "queueId", "offset", "previewed"));
        return input.has("previewed") ? reset.applyWithin(input.offsets("previewed")) : reset.apply();
    }

    private OffsetReset plan(Input input) {
        String topic = input.required("topic");
        Integer queueId = input.integer("queueId", 0, Integer.MAX_VALUE);
        Long offset = input.offset("offset");
        if (input.has("offset") && (offset == null || queueId == null || input.has("to"))) {
            throw ApiException.invalid("offset", "give either to, or queueId and offset");
        }
        Instant time = offset != null ? null : time(input);
        OffsetReset.OneQueue queue = queueId == null ? null : new OffsetReset.OneQueue(queueId, offset);
        Scope scope = new Scope(null, input.list("broker"));
        return Input.at(
                offset == null ? "topic" : "offset",
                () -> new OffsetReset(writer, scope, input.path("group"), topic, time, queue));
    }

    private static @Nullable Instant time(Input input) {
        return switch (input.required("to")) {
            case "earliest" -> Instant.EPOCH;
            case "latest" -> null;
            default -> input.time("to");
        };
    }
}
