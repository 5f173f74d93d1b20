package io.pharos.client.consumer;

import static java.util.Objects.requireNonNull;

import io.pharos.client.internal.Futures;
import io.pharos.client.internal.Route;
import io.pharos.client.internal.Rpc;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.PopNotification;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Starts a new pop group at the end of a topic. Left to itself, a broker chooses the position only at the first pop, and then
 * either delivers old messages or skips those that were sent since the consumer started.
 */
record PopStart(Rpc rpc, Route route, String group, Duration timeout) {
    /** Stores the end offsets, unless the group has an offset in the topic. Blocks, and throws if a request fails. */
    void storeEndOffsets() {
        List<MessageQueue> queues = route.readable().stream()
                .filter(queue -> route.master(queue.brokerName()) != null)
                .toList();
        // The ends are read first, so that they never lie after a message that another new member must receive.
        Map<MessageQueue, Command> ends = call(queues, StartPosition.LATEST::lookup);
        if (call(queues, queue -> new QueryConsumerOffset(group, queue.topic(), queue.queueId(), false))
                .values()
                .stream()
                .anyMatch(response -> response.code() == ResponseCode.SUCCESS)) {
            return;
        }
        // A commit needs the group. This request creates it as a pop would, and leases nothing.
        var unusedCreated = call(
                queues.stream().filter(queue -> queue.queueId() == 0).toList(),
                queue -> new PopNotification(group, queue.topic(), -1, 0, 0, false, null));
        var unusedStored = call(
                queues,
                queue -> new UpdateConsumerOffset(
                        group,
                        queue.topic(),
                        queue.queueId(),
                        Math.max(
                                0,
                                GetMaxOffset.Answer.from(
                                                requireNonNull(ends.get(queue)).ext())
                                        .offset())));
    }

    /** Sends one request for each queue, in parallel. */
    private Map<MessageQueue, Command> call(List<MessageQueue> queues, Function<MessageQueue, Request> request) {
        Map<MessageQueue, CompletableFuture<Command>> calls = queues.stream()
                .collect(Collectors.toMap(
                        queue -> queue,
                        queue -> call(requireNonNull(route.master(queue.brokerName())), request.apply(queue))));
        return calls.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, call -> Futures.join(call.getValue())));
    }

    private CompletableFuture<Command> call(String address, Request request) {
        return rpc.call(address, request, timeout)
                .thenApply(response ->
                        response.code() == ResponseCode.QUERY_NOT_FOUND ? response : Rpc.checked(address, response));
    }
}
