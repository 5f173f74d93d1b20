package io.pharos.grpc;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.LiteSubscriptionAction;
import apache.rocketmq.v2.OffsetOption;
import apache.rocketmq.v2.SyncLiteSubscriptionRequest;
import apache.rocketmq.v2.SyncLiteSubscriptionResponse;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.call.Brokers;
import io.pharos.broker.frontend.receive.ReadableBrokers;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.extension.GrpcCall;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.lite.ChangeLiteSubscriptions;
import io.pharos.protocol.internal.lite.LiteSubscription;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.lite.NotifyUnsubscribeLite;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** SyncLiteSubscription. Some SDKs send it to one endpoint only, so each change goes to all brokers of the parent. Thread-safe. */
final class LiteSubscribing {
    private final BrokerCore core;
    private final Brokers brokers;
    private final ClientSessions sessions;
    private final ReadableBrokers readable;

    LiteSubscribing(BrokerCore core, Brokers brokers, ClientSessions sessions, ReadableBrokers readable) {
        this.readable = readable;
        this.core = core;
        this.brokers = brokers;
        this.sessions = sessions;
    }

    CompletableFuture<SyncLiteSubscriptionResponse> sync(SyncLiteSubscriptionRequest request, Caller caller) {
        String group = Resources.group(request.getGroup());
        String topic = Resources.topic(request.getTopic());
        if (request.getAction() == LiteSubscriptionAction.UNRECOGNIZED) {
            throw new ApiException(Code.BAD_REQUEST, "the action " + request.getActionValue() + " is not known");
        }
        if (request.getLiteTopicSetCount() > ChangeLiteSubscriptions.MAX_NAMES) {
            throw new ApiException(
                    Code.LITE_SUBSCRIPTION_QUOTA_EXCEEDED,
                    "a call may have " + ChangeLiteSubscriptions.MAX_NAMES + " lite topics");
        }
        LiteSubscription change = new LiteSubscription(
                LiteSubscription.Action.valueOf(request.getAction().name()),
                caller.clientId(),
                group,
                topic,
                request.getLiteTopicSetList(),
                startOf(request.getOffsetOption()));
        return brokers.admit(caller, GrpcCall.of(group, List.of(topic)))
                .thenCompose(admitted -> {
                    check(change);
                    return send(caller, change);
                })
                .thenApply(done -> SyncLiteSubscriptionResponse.newBuilder()
                        .setStatus(Statuses.OK)
                        .build());
    }

    /** The brokers check the same, but the API has its own statuses. */
    private void check(LiteSubscription change) {
        LiteGroup group = LiteGroup.of(core.group(change.group()));
        if (group == null || !group.topic().equals(change.topic())) {
            throw new ApiException(
                    group == null ? Code.ILLEGAL_CONSUMER_GROUP : Code.ILLEGAL_TOPIC,
                    LiteGroup.notBound(change.group(), change.topic()));
        }
        TopicConfig parent = core.topic(change.topic());
        if (parent != null && !LiteTopics.isParent(parent)) {
            throw new ApiException(Code.ILLEGAL_TOPIC, LiteTopics.notAParent(change.topic()));
        }
        if (!group.wildcard()) {
            change.names().forEach(Resources::liteTopic);
        }
    }

    private static LiteSubscription.@Nullable Start startOf(OffsetOption option) {
        return switch (option.getOffsetTypeCase()) {
            case POLICY -> new LiteSubscription.Start(LiteSubscription.Start.Type.POLICY, option.getPolicyValue());
            case OFFSET -> new LiteSubscription.Start(LiteSubscription.Start.Type.OFFSET, option.getOffset());
            case TAIL_N -> new LiteSubscription.Start(LiteSubscription.Start.Type.TAIL_N, option.getTailN());
            case TIMESTAMP -> new LiteSubscription.Start(LiteSubscription.Start.Type.TIMESTAMP, option.getTimestamp());
            case OFFSETTYPE_NOT_SET -> null;
        };
    }

    private CompletableFuture<Void> send(Caller caller, LiteSubscription change) {
        ChangeLiteSubscriptions request = new ChangeLiteSubscriptions(List.of(change));
        return readable.mastersOf(change.topic())
                .thenCompose(masters -> CompletableFuture.allOf(masters.keySet().stream()
                        .map(name -> brokers.call(caller, name, change.topic(), request)
                                .thenAccept(reply -> notifyEvicted(caller, change, reply)))
                        .toArray(CompletableFuture<?>[]::new)));
    }

    private void notifyEvicted(Caller caller, LiteSubscription change, Reply reply) {
        for (String name : ChangeLiteSubscriptions.evicted(reply.ext())) {
            CompletableFuture<Void> unused =
                    sessions.of(caller).notify(new NotifyUnsubscribeLite(change.clientId(), change.group(), name));
        }
    }

    /** Removes the subscriptions of a client that terminates. If that fails, they expire. */
    void leave(String group, Caller caller) {
        LiteGroup settings = LiteGroup.of(core.group(group));
        if (settings != null) {
            CompletableFuture<Void> unused = send(
                    caller.detached(),
                    new LiteSubscription(
                            LiteSubscription.Action.COMPLETE_REMOVE,
                            caller.clientId(),
                            group,
                            settings.topic(),
                            List.of(),
                            null));
        }
    }
}
