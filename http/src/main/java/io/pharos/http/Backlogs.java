package io.pharos.http;

import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.call.Brokers;
import io.pharos.broker.frontend.call.CallFailures;
import io.pharos.broker.frontend.receive.ReadableBrokers;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.route.Names;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The operation backlog, which sums up the lag that each broker group reports. Thread-safe. */
record Backlogs(BrokerCore core, Brokers brokers, ReadableBrokers readable) {
    private static final int POP_RETRIES = 2;

    /** One broker group's share. */
    private record Share(List<GetGroupLag.Queue> queues, long ageMillis, boolean hasResponded) {
        static Share of(Reply reply) {
            return new Share(
                    GetGroupLag.decodeQueues(reply.body()),
                    Objects.requireNonNullElse(GetGroupLag.ageMillis(reply.ext()), 0L),
                    true);
        }
    }

    /** A broker group that is down is left out, because consumers can still work on the others. */
    CompletableFuture<Response> backlog(RequestPath target, HttpCaller caller) {
        // Resent dead letters wait in the group's own retry topic until it pops, so they must start a worker too.
        List<String> topics = Stream.of(
                        target.topic(),
                        Names.RETRY + target.group(),
                        PopReceipt.storedTopic(target.group(), target.topic(), POP_RETRIES))
                .distinct()
                .toList();
        return readable.mastersOf(target.topic()).thenCompose(masters -> {
            List<CompletableFuture<Share>> shares = masters.keySet().stream()
                    .flatMap(brokerName -> topics.stream().map(topic -> query(brokerName, target, topic, caller)))
                    .toList();
            return CompletableFuture.allOf(shares.toArray(CompletableFuture<?>[]::new))
                    .thenApply(all -> sum(
                            target.topic(),
                            shares.stream().map(CompletableFuture::join).toList()));
        });
    }

    private CompletableFuture<Share> query(String brokerName, RequestPath target, String topic, HttpCaller caller) {
        return brokers.call(caller, brokerName, target.topic(), new GetGroupLag(target.group(), topic))
                .thenApply(Share::of)
                .exceptionallyCompose(failure -> CallFailures.isOutage(failure)
                        ? CompletableFuture.completedFuture(new Share(List.of(), 0, false))
                        : CompletableFuture.failedFuture(failure));
    }

    private Response sum(String topic, List<Share> shares) {
        List<GetGroupLag.Queue> queues = shares.stream()
                .flatMap(share -> share.queues.stream())
                .filter(queue -> queue.state() != GetGroupLag.State.REMOVED)
                .toList();
        boolean allResponded = shares.stream().allMatch(Share::hasResponded);
        if (queues.stream().noneMatch(queue -> queue.topic().equals(topic))) {
            throw allResponded
                    ? new RequestFailed(ResponseCode.TOPIC_NOT_EXIST, "topic[" + topic + "] does not exist")
                    : ProblemCode.UNAVAILABLE.because("the broker groups of topic[" + topic + "] are down");
        }
        long messages = queues.stream().mapToLong(GetGroupLag.Queue::unconsumed).sum();
        long ageMillis = shares.stream().mapToLong(Share::ageMillis).max().orElse(0);
        boolean isComplete = allResponded && !core.cluster().hasOutage(topic);
        return Response.ok(json -> {
            json.writeNumberField("messages", messages);
            json.writeNumberField("ageSeconds", TimeUnit.MILLISECONDS.toSeconds(ageMillis));
            json.writeBooleanField("complete", isComplete);
        });
    }
}
