package io.pharos.console.api;

import io.javalin.http.HandlerType;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.message.TimerAdmin;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.console.http.ApiRoutes;
import io.pharos.console.http.Input;
import io.pharos.protocol.internal.timer.ListPendingTimers;
import java.util.List;
import java.util.stream.Stream;

/** The pending timed messages of a topic. */
record TimerApi(AdminClient reader, AdminClient writer) {
    private static final String PATH = "/api/topics/{topic}/timers";
    private static final int DEFAULT_LIMIT = 50;

    void register(ApiRoutes routes) {
        routes.read(PATH, this::list);
        routes.change(HandlerType.DELETE, PATH, this::cancel);
    }

    private Object list(Input input) {
        input.allow("name", "from", "to", "limit", "cursor");
        TimerAdmin.Filter filter =
                new TimerAdmin.Filter(input.path("topic"), input.text("name"), input.time("from"), input.time("to"));
        int limit = input.integer("limit", 1, ListPendingTimers.MAX_LIMIT, DEFAULT_LIMIT);
        return ApiRoutes.report("page", new TimerAdmin(reader).list(Scope.ALL, filter, limit, input.text("cursor")));
    }

    private List<Outcome> cancel(Input input) {
        String name = input.allow("name").required("name");
        Partial<Boolean> result = new TimerAdmin(writer).cancel(Scope.ALL, input.path("topic"), name);
        return Stream.concat(
                        Stream.of(new Outcome(name, true, result.value() ? "cancelled" : "none pending")),
                        result.failures().stream())
                .toList();
    }
}
