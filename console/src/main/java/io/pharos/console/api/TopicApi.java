package io.pharos.console.api;

import io.javalin.http.HandlerType;
import io.pharos.admin.internal.access.NameCleanup;
import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.json.ResultJson;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.admin.internal.storage.RetentionPreview;
import io.pharos.admin.internal.topic.RouteExplainer;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicChange;
import io.pharos.console.http.ApiException;
import io.pharos.console.http.ApiRoutes;
import io.pharos.console.http.Input;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.storage.ReserveTime;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** The routes under {@code /api/topics}, except those for messages. */
final class TopicApi {
    private static final int MAX_QUEUES = 65_535;

    private final AdminClient reader;
    private final AdminClient writer;
    private final TopicAdmin topics;
    private final ClusterReads snapshots;

    TopicApi(AdminClient reader, AdminClient writer, ClusterReads snapshots) {
        this.reader = reader;
        this.writer = writer;
        this.topics = new TopicAdmin(writer);
        this.snapshots = snapshots;
    }

    void register(ApiRoutes routes) {
        routes.read("/api/topics", this::list);
        routes.read("/api/topics/{topic}", input -> describe(input.path("topic")));
        routes.read(
                "/api/topics/{topic}/route",
                input -> ApiRoutes.report("nameServers", RouteExplainer.explain(reader, input.path("topic"))));
        routes.change(HandlerType.POST, "/api/topics", this::create);
        routes.change(HandlerType.PATCH, "/api/topics/{topic}", this::update);
        routes.change(HandlerType.DELETE, "/api/topics/{topic}", this::delete);
    }

    private List<Outcome> delete(Input input) {
        String cluster = input.allow("cluster").text("cluster");
        return NameCleanup.deleteTopic(writer, cluster, input.path("topic"));
    }

    private Object list(Input input) {
        input.allow("q", "all", "offset", "limit", "sort", "reverse");
        Partial<List<TopicAdmin.Summary>> found =
                (input.flag("all") ? snapshots.allTopics : snapshots.userTopics).get();
        Inventory inventory = snapshots.inventory.get();
        Function<TopicAdmin.Summary, Inventory.Size> size =
                topic -> Objects.requireNonNullElse(inventory.sizeOf(topic.name()), Inventory.Size.EMPTY);
        List<TopicAdmin.Summary> sorted = new Ordering<TopicAdmin.Summary>()
                .byText("name", TopicAdmin.Summary::name)
                .byNumber("messages", topic -> size.apply(topic).messages())
                .byNumber("bytes", topic -> size.apply(topic).bytes())
                .byNumber("readQueues", TopicAdmin.Summary::readQueues)
                .byNumber("writeQueues", TopicAdmin.Summary::writeQueues)
                .apply(input, found.value());
        Listing<TopicAdmin.Summary> listing = Listing.of(input, sorted, TopicAdmin.Summary::name);
        return listing.report(
                "topics",
                found.map(all -> listing.page().stream()
                        .map(topic -> inventory.withSize(ResultJson.components(topic), topic.name()))
                        .toList()));
    }

    private Object describe(String topic) {
        Map<String, Object> fields = ApiRoutes.report("brokers", new TopicAdmin(reader).describe(Scope.ALL, topic));
        return snapshots.inventory.get().withSize(fields, topic);
    }

    private List<Outcome> create(Input input) {
        input.allow("name", "queues", "permission", "ordered", "retention", "attributes", "cluster", "brokers");
        String name = input.required("name");
        Input.check("name", () -> ResourceNames.checkTopic(name));
        TopicChange settings = settings(input, "queues", "queues");
        List<Outcome> outcomes = Input.at(scopeField(input), () -> topics.create(scope(input), name, settings));
        boolean exists = outcomes.stream().anyMatch(outcome -> outcome.code() == AdminException.NAME_IN_USE);
        return ApiException.requireSuccess(outcomes, exists ? "name" : null);
    }

    private List<Outcome> update(Input input) {
        input.allow(
                "readQueues",
                "writeQueues",
                "permission",
                "ordered",
                "retention",
                "attributes",
                "cluster",
                "brokers",
                "force",
                "expire");
        String name = input.path("topic");
        TopicChange change = settings(input, "readQueues", "writeQueues");
        if (change.isEmpty()) {
            throw new ApiException(400, null, "give at least one setting to change");
        }
        topics.requireExists(name);
        Input.check(scopeField(input), () -> topics.locate(scope(input), name).requireOneCluster());
        boolean hidesQueues = Input.at("writeQueues", () -> topics.removesReadQueues(scope(input), name, change));
        if (hidesQueues && !input.flag("force")) {
            throw new ApiException(
                    409, "force", "fewer read queues hide the messages in the removed ones from consumers; confirm it");
        }
        List<RetentionPreview> losses = topics.retentionLosses(scope(input), name, change);
        List<String> lost = Stream.concat(
                        losses.stream().flatMap(preview -> preview.describe().stream()),
                        topics.holdLosses(scope(input), name, change).stream())
                .toList();
        if (!lost.isEmpty() && !input.flag("expire")) {
            throw new ApiException(409, "expire", String.join(" ", lost));
        }
        return topics.updateAsConfirmed(scope(input), name, change.confirming(hidesQueues, !losses.isEmpty()));
    }

    private static TopicChange settings(Input input, String readField, String writeField) {
        String permission = input.text("permission");
        Map<String, String> attributes = attributes(input);
        String retention = input.text("retention");
        if (retention != null) {
            long hours = ReserveTime.parseText(retention.strip())
                    .orElseThrow(() ->
                            ApiException.invalid("retention", "the retention must be " + ReserveTime.EXPECTED_TEXT));
            if (attributes.put(ReserveTime.ATTRIBUTE, Long.toString(hours)) != null) {
                throw ApiException.invalid(
                        "retention", "give either the retention or the attribute " + ReserveTime.ATTRIBUTE);
            }
        }
        return new TopicChange(
                input.integer(readField, 1, MAX_QUEUES),
                input.integer(writeField, 1, MAX_QUEUES),
                permission == null ? null : Input.at("permission", () -> Permissions.parse(permission)),
                input.has("ordered") ? Boolean.valueOf(input.flag("ordered")) : null,
                attributes);
    }

    /** The field {@code attributes}, as a list of {@code KEY=VALUE}. */
    static Map<String, String> attributes(Input input) {
        Map<String, String> attributes = new TreeMap<>();
        for (String attribute : input.list("attributes")) {
            String[] pair = attribute.split("=", 2);
            if (pair.length != 2 || pair[0].isEmpty() || pair[1].isEmpty()) {
                throw ApiException.invalid("attributes", "'" + Quoted.bounded(attribute) + "' must be KEY=VALUE");
            }
            attributes.put(pair[0], pair[1]);
        }
        return attributes;
    }

    private static Scope scope(Input input) {
        return new Scope(input.text("cluster"), input.list("brokers"));
    }

    private static String scopeField(Input input) {
        return input.list("brokers").isEmpty() ? "cluster" : "brokers";
    }
}
