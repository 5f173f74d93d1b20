package io.pharos.broker.consume.pop;

import io.pharos.broker.client.session.Clients;
import io.pharos.broker.client.session.ConsumerGroup;
import io.pharos.broker.state.offset.Directory;
import io.pharos.protocol.broker.GetAllRequestModes;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.QueryAssignment;
import io.pharos.protocol.broker.SetRequestMode;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicRoute;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RequestTable;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Who;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The requests for queue assignments and request modes. */
final class AssignmentHandlers {
    private final RequestModes modes;
    private final Directory directory;
    private final Clients clients;
    private final Function<String, CompletableFuture<Optional<TopicRoute>>> routes;
    private final Groups groups;
    private final Supplier<Defaults> defaults;

    /** What a group's attributes require of its assignments. */
    interface Groups {
        /** Whether each member must pop from every broker group. */
        boolean broadcasts(String group);

        /** Whether its retries must arrive by pop, because keys and broadcasts do not apply to a pull of the retry topic. */
        boolean popsRetries(String group);
    }

    /**
     * The broker's settings.
     *
     * @param pop the mode of a group without one of its own
     * @param balances false assigns all queues to each consumer
     */
    record Defaults(boolean pop, int sharedConsumers, boolean balances) {}

    AssignmentHandlers(
            RequestModes modes,
            Directory directory,
            Clients clients,
            Function<String, CompletableFuture<Optional<TopicRoute>>> routes,
            Groups groups,
            Supplier<Defaults> defaults) {
        this.groups = groups;
        this.modes = modes;
        this.directory = directory;
        this.clients = clients;
        this.routes = routes;
        this.defaults = defaults;
    }

    void enter(RequestTable.Builder table, Executor admin) {
        table.on(admin, QueryAssignment.SPEC, (request, exchange) -> assign(request))
                .on(admin, SetRequestMode.SPEC, this::setMode)
                .on(admin, GetAllRequestModes.SPEC, Handler.answering((request, exchange) -> Reply.ok(modes.encode())));
    }

    private CompletionStage<Reply> assign(QueryAssignment request) {
        if (request.topic().equals(Names.RETRY + request.group()) && groups.popsRetries(request.group())) {
            return CompletableFuture.completedFuture(Reply.ok(QueryAssignment.answer(List.of(), false)));
        }
        Defaults settings = defaults.get();
        SetRequestMode mode = modes.find(request.group(), request.topic());
        boolean pop =
                mode != null ? mode.pop() : settings.pop && !request.topic().startsWith(Names.RETRY);
        int shared = mode != null ? mode.sharedConsumers() : settings.sharedConsumers;
        return routes.apply(request.topic())
                .thenApply(route -> route.map(found -> Assignments.queuesOf(request.topic(), found))
                        .map(all ->
                                request.broadcasting() || !settings.balances ? all : share(request, all, pop, shared))
                        .orElse(null))
                .thenApply(queues -> Reply.ok(QueryAssignment.answer(queues, pop)));
    }

    private @Nullable List<MessageQueue> share(
            QueryAssignment request, List<MessageQueue> queues, boolean pop, int shared) {
        boolean byCircle = request.strategy().equals("AVG_BY_CIRCLE");
        if (!byCircle && !request.strategy().equals("AVG")) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "the broker cannot rebalance by strategy[" + Quoted.bounded(request.strategy())
                            + "]; use AVG or AVG_BY_CIRCLE, or let the client rebalance");
        }
        ConsumerGroup group = clients.group(request.group());
        if (group == null) {
            return null;
        }
        List<String> ids = group.clientIds().stream().sorted().toList();
        int index = ids.indexOf(request.clientId());
        return pop
                ? Assignments.forPop(
                        queues, index, ids.size(), byCircle, groups.broadcasts(request.group()) ? 0 : shared)
                : Assignments.forPull(queues, index, ids.size(), byCircle);
    }

    private CompletionStage<Reply> setMode(SetRequestMode request, Exchange exchange) {
        if (request.topic().startsWith(Names.RETRY)) {
            throw new RequestFailed(ResponseCode.NO_PERMISSION, "retry topic is not allowed to set mode");
        }
        if (directory.topic(request.topic()) == null) {
            throw new RequestFailed(
                    ResponseCode.TOPIC_NOT_EXIST,
                    "topic[" + Quoted.bounded(request.topic()) + "] does not exist; create it first");
        }
        if (!directory.hasGroup(request.group())) {
            throw new RequestFailed(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    "subscription group[" + Quoted.bounded(request.group()) + "] does not exist; create it first");
        }
        Who caller = Who.of(exchange);
        String before = describe(modes.find(request.group(), request.topic()));
        return modes.set(request).thenApply(stored -> {
            Audit.changed(
                    "request mode changed", request.topic() + "@" + request.group(), caller, before, describe(request));
            clients.rouse(request.group());
            return Reply.OK;
        });
    }

    private static String describe(@Nullable SetRequestMode mode) {
        if (mode == null) {
            return "default";
        }
        return mode.pop() ? "POP popShareQueueNum=" + mode.sharedConsumers() : "PULL";
    }
}
