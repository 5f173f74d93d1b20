package io.pharos.broker.consume.lane;

import io.pharos.broker.core.request.AccessGuard;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.Resource;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateGroups;
import io.pharos.protocol.broker.DeleteGroup;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.InvokeBrokerToResetOffset;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.CheckGroupDeletion;
import io.pharos.protocol.internal.group.DeleteGroups;
import io.pharos.protocol.internal.group.ForgetTopic;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.RequestTable;
import io.pharos.store.StoreRefused;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Takes part in the requests that change, delete or reset groups. They run on threads that may block. */
record LaneRequests(AccessGuard guard, LaneQueues queues, LaneController controller, LaneEndings endings) {
    /** The handlers must be in the table. */
    void intercept(RequestTable.Builder table) {
        table.intercept(
                        CreateGroup.SPEC.code(),
                        (request, exchange, handler) ->
                                put(List.of(((CreateGroup) request).group()), exchange, handler))
                .intercept(
                        CreateGroups.SPEC.code(),
                        (request, exchange, handler) -> put(((CreateGroups) request).groups(), exchange, handler))
                .intercept(
                        DeleteGroup.SPEC.code(),
                        (request, exchange, handler) -> delete(List.of(((DeleteGroup) request).groupName()), handler))
                .intercept(
                        DeleteGroups.SPEC.code(),
                        (request, exchange, handler) -> delete(((DeleteGroups) request).groups(), handler))
                .intercept(
                        InvokeBrokerToResetOffset.SPEC.code(),
                        (request, exchange, handler) -> reset((InvokeBrokerToResetOffset) request, handler))
                .intercept(
                        ForgetTopic.SPEC.code(),
                        (request, exchange, handler) -> forget((ForgetTopic) request, handler));
    }

    /** Without its offsets, a lane would also hand back all that it has finished. */
    private CompletionStage<Reply> forget(ForgetTopic request, Supplier<CompletionStage<Reply>> handler) {
        String group = request.group();
        if (queues.ownersFor(group, request.topic()).unsettled(group) != null) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "lane " + group + " has not handed its messages of topic " + request.topic()
                            + " back; run 'pharos group close " + group + "' first");
        }
        return handler.get();
    }

    /** A lane takes messages from its base group, so a change of it needs the right to change that group. */
    private CompletionStage<Reply> put(
            List<GroupConfig> groups, Exchange exchange, Supplier<CompletionStage<Reply>> handler) {
        boolean concernsLanes = false;
        for (GroupConfig group : groups) {
            for (String base : Arrays.asList(
                    queues.baseOf(group.name()),
                    group.attributes().get(LaneSettings.OF),
                    group.attributes().get("+" + LaneSettings.OF))) {
                if (base != null && !base.equals(group.name())) {
                    guard.require(exchange, Action.UPDATE, Resource.group(base));
                    concernsLanes = true;
                }
            }
        }
        CompletionStage<Reply> reply = store(handler);
        if (concernsLanes) {
            // The change applies to every message that is sent after the response.
            controller.step();
        }
        return reply;
    }

    /** A lane closes only for a request that has passed all checks, so the handler runs first. */
    private CompletionStage<Reply> store(Supplier<CompletionStage<Reply>> handler) {
        try {
            return handler.get();
        } catch (LaneEndings.NeedsDetaching request) {
            return run("lane not changed", () -> endings.detach(request, handler));
        }
    }

    private CompletionStage<Reply> delete(List<String> groups, Supplier<CompletionStage<Reply>> handler) {
        return run("group not deleted", () -> endings.delete(groups, handler));
    }

    /** Handles {@link CheckGroupDeletion}. */
    Reply checkDeletion(CheckGroupDeletion request) {
        return run("group not checked", () -> {
            endings.checkDeletion(List.of(request.group()));
            return Reply.OK;
        });
    }

    private CompletionStage<Reply> reset(InvokeBrokerToResetOffset request, Supplier<CompletionStage<Reply>> handler) {
        return queues.table().of(request.group(), request.topic()).isDivided()
                ? run("reset not finished", () -> controller.reset(request.group(), request.topic(), handler))
                : handler.get();
    }

    private static <T> T run(String failureText, LaneLog.Work<T> work) {
        try {
            return work.run();
        } catch (IOException | StoreRefused failure) {
            throw new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    failureText + ": " + failure.getMessage() + "; send the request again");
        }
    }
}
