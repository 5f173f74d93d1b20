package io.pharos.console.api;

import static java.util.Objects.requireNonNullElse;

import io.javalin.http.HandlerType;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.drain.Drain;
import io.pharos.admin.internal.drain.DrainOptions;
import io.pharos.admin.internal.drain.DrainPlan;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.order.OrderedStops;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.console.http.ApiException;
import io.pharos.console.http.ApiRoutes;
import io.pharos.console.http.Audit;
import io.pharos.console.http.Input;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The routes under {@code /api/brokers}. A broker is always looked up at the name servers, never dialed by address. */
final class BrokerApi {
    private static final int DEFAULT_DEADLINE_MINUTES = 30;
    private static final int MAX_DEADLINE_MINUTES = 7 * 24 * 60;

    private final AdminClient reader;
    private final AdminClient writer;
    private final Drains drains;

    BrokerApi(AdminClient reader, AdminClient writer, Drains drains) {
        this.reader = reader;
        this.writer = writer;
        this.drains = drains;
    }

    void register(ApiRoutes routes) {
        routes.read("/api/brokers/{broker}/config", this::config);
        routes.change(HandlerType.PATCH, "/api/brokers/{broker}/config", this::setConfig);
        routes.read("/api/brokers/{broker}/drain", input -> drains.watch(broker(reader, input)));
        routes.read(
                "/api/brokers/{broker}/drain/plan",
                input -> new Drain(broker(reader, input), Drains.DEFAULT_OPTIONS).plan());
        routes.change(HandlerType.POST, "/api/brokers/{broker}/drain", this::drain);
        routes.change(
                HandlerType.DELETE,
                "/api/brokers/{broker}/drain",
                input -> drains.undo(writer, input.allow().path("broker")));
    }

    /** Apache RocketMQ's broker reports its secrets; they become null. */
    private Object config(Input input) {
        Map<String, @Nullable String> config = new TreeMap<>();
        broker(reader, input)
                .config()
                .values()
                .forEach((key, value) -> config.put(key, Audit.isSecret(key) ? null : value));
        return Map.of("config", config);
    }

    private List<Outcome> setConfig(Input input) {
        String key = input.allow("key", "value").required("key");
        if (!input.has("value")) {
            throw ApiException.invalid("value", "value is required");
        }
        if (Audit.isSecret(key)) {
            throw ApiException.invalid("key", "the console does not handle secrets; use 'pharos config set'");
        }
        Scope scope = new Scope(null, List.of(input.path("broker")));
        return ApiException.requireSuccess(
                new OrderedStops(writer).setOnBrokers(scope, Map.of(key, requireNonNullElse(input.text("value"), ""))),
                "value");
    }

    private List<Outcome> drain(Input input) {
        input.allow("handover", "force", "ignoreGroups", "ignoreTopics", "ignoreEndpoints", "deadlineMinutes");
        Duration deadline =
                Duration.ofMinutes(input.integer("deadlineMinutes", 1, MAX_DEADLINE_MINUTES, DEFAULT_DEADLINE_MINUTES));
        BrokerClient broker = broker(writer, input);
        Set<String> groups = Set.copyOf(input.list("ignoreGroups"));
        Input.check("ignoreGroups", () -> groups.forEach(group -> new GroupAdmin(writer).describe(Scope.ALL, group)));
        DrainOptions options = new DrainOptions(
                input.flag("handover"),
                input.flag("force"),
                groups,
                Set.copyOf(input.list("ignoreTopics")),
                DrainOptions.DEFAULT_QUIET_PERIOD,
                Set.copyOf(input.list("ignoreEndpoints")));
        Drain drain = new Drain(broker, options);
        DrainPlan plan = Input.at("ignoreTopics", drain::plan);
        drain.requireAllowed(plan);
        drains.start(broker, drain, deadline);
        return List.of(new Outcome(broker.name(), true, "drain started"));
    }

    private static BrokerClient broker(AdminClient client, Input input) {
        return Survey.one(client, input.path("broker"));
    }
}
