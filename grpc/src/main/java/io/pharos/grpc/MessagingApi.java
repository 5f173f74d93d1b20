package io.pharos.grpc;

import apache.rocketmq.v2.AckMessageResponse;
import apache.rocketmq.v2.ChangeInvisibleDurationResponse;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.EndTransactionResponse;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueResponse;
import apache.rocketmq.v2.HeartbeatResponse;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.NotifyClientTerminationResponse;
import apache.rocketmq.v2.QueryAssignmentResponse;
import apache.rocketmq.v2.QueryRouteResponse;
import apache.rocketmq.v2.RecallMessageResponse;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SyncLiteSubscriptionResponse;
import com.google.protobuf.Descriptors;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.call.BrokerEndpoints;
import io.pharos.broker.frontend.call.Brokers;
import io.pharos.broker.frontend.call.Traces;
import io.pharos.broker.frontend.receive.ReadableBrokers;
import io.pharos.broker.frontend.receive.TopicReceives;
import io.pharos.broker.frontend.send.SendTargets;
import io.pharos.protocol.extension.GrpcCall;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** The methods of {@code apache.rocketmq.v2.MessagingService}. A call succeeds, and its response has the outcome. */
final class MessagingApi {
    private final BrokerCore core;
    private final Brokers brokers;
    private final ClientSessions sessions;
    private final Statuses statuses;
    private final RouteQueries routes;
    private final Entrance entrance;
    private final Producing producing;
    private final Receiving receiving;
    private final TopicReceives receives;
    private final Acknowledging acknowledging;
    private final LiteSubscribing lite;
    private final ServerServiceDefinition.Builder service =
            ServerServiceDefinition.builder(MessagingServiceGrpc.SERVICE_NAME);
    private final Map<String, Map<Code, LongAdder>> responses = new ConcurrentHashMap<>();

    MessagingApi(BrokerCore core, Brokers brokers, ClientSessions sessions, Executor inflating, long heapBytes) {
        this.core = core;
        this.brokers = brokers;
        this.sessions = sessions;
        statuses = new Statuses(core.clock());
        entrance = new Entrance(core, brokers);
        BrokerEndpoints endpoints = new BrokerEndpoints(core, brokers);
        SendTargets targets = new SendTargets(core, brokers, endpoints, new ProxyPlacement(brokers.isProxy()));
        routes = new RouteQueries(core, brokers, endpoints, targets);
        producing = new Producing(core, brokers, targets, sessions, statuses);
        ReadableBrokers readable = new ReadableBrokers(core, brokers, endpoints);
        receives = new TopicReceives(core, readable, heapBytes);
        core.metrics().gauge("pharos_grpc_open_receives", "gRPC receives without a response yet.", receives::openCount);
        receiving = new Receiving(core, brokers, sessions, receives, inflating);
        lite = new LiteSubscribing(core, brokers, sessions, readable);
        acknowledging = new Acknowledging(brokers, sessions, statuses, new Traces(core));
        core.metrics()
                .counters(
                        "pharos_grpc_calls_total",
                        "gRPC calls by method and status code.",
                        List.of("method", "status"),
                        all -> responses.forEach((method, byCode) ->
                                byCode.forEach((code, count) -> all.call(count.doubleValue(), method, code.name()))));
    }

    /** Responds to the receives that wait. */
    void close() {
        receives.close();
    }

    /** The calls that the front end answers itself, once the pipeline has admitted them. */
    private void addSessionMethods() {
        unary(
                MessagingServiceGrpc.getQueryRouteMethod(),
                (request, caller) -> brokers.admit(
                                caller,
                                new GrpcCall(
                                        GrpcCall.Kind.ROUTE,
                                        null,
                                        List.of(request.getTopic().getName())))
                        .thenRun(() -> entrance.queriedRoute(caller, request.getEndpoints()))
                        .thenCompose(admitted -> routes.queryRoute(request)),
                QueryRouteResponse::getStatus);
        unary(
                MessagingServiceGrpc.getQueryAssignmentMethod(),
                (request, caller) -> brokers.admit(
                                caller,
                                GrpcCall.of(
                                        request.getGroup().getName(),
                                        List.of(request.getTopic().getName())))
                        .thenCompose(admitted -> routes.queryAssignment(request)),
                QueryAssignmentResponse::getStatus);
        unary(
                MessagingServiceGrpc.getHeartbeatMethod(),
                (request, caller) -> brokers.admit(
                                caller, GrpcCall.of(request.getGroup().getName(), List.of()))
                        .thenCompose(admitted -> sessions.heartbeat(request, caller)),
                HeartbeatResponse::getStatus);
        unary(
                MessagingServiceGrpc.getNotifyClientTerminationMethod(),
                (request, caller) -> brokers.admit(
                                caller, GrpcCall.of(request.getGroup().getName(), List.of()))
                        .thenRun(() -> lite.leave(request.getGroup().getName(), caller))
                        .thenRun(() -> entrance.terminated(caller))
                        .thenCompose(left -> sessions.terminate(caller)),
                NotifyClientTerminationResponse::getStatus);
    }

    ServerServiceDefinition definition() {
        addSessionMethods();
        unary(MessagingServiceGrpc.getSendMessageMethod(), producing::send, SendMessageResponse::getStatus);
        unary(
                MessagingServiceGrpc.getEndTransactionMethod(),
                producing::endTransaction,
                EndTransactionResponse::getStatus);
        unary(MessagingServiceGrpc.getRecallMessageMethod(), producing::recall, RecallMessageResponse::getStatus);
        unary(MessagingServiceGrpc.getAckMessageMethod(), acknowledging::ack, AckMessageResponse::getStatus);
        unary(
                MessagingServiceGrpc.getChangeInvisibleDurationMethod(),
                acknowledging::change,
                ChangeInvisibleDurationResponse::getStatus);
        unary(
                MessagingServiceGrpc.getForwardMessageToDeadLetterQueueMethod(),
                acknowledging::deadLetter,
                ForwardMessageToDeadLetterQueueResponse::getStatus);
        unary(
                MessagingServiceGrpc.getSyncLiteSubscriptionMethod(),
                lite::sync,
                SyncLiteSubscriptionResponse::getStatus);
        singleRequest(MessagingServiceGrpc.getReceiveMessageMethod(), this::receive);
        service.addMethod(
                unparsed(MessagingServiceGrpc.getTelemetryMethod()),
                (call, headers) -> new TelemetryStream(
                                new ApiCall<>(call, headers, core), core, brokers, sessions, statuses)
                        .open());
        return service.build();
    }

    private <Q extends com.google.protobuf.Message, R extends com.google.protobuf.Message> void unary(
            MethodDescriptor<Q, R> method,
            BiFunction<Q, Caller, CompletableFuture<R>> handler,
            Function<R, Status> statusOf) {
        singleRequest(method, (request, call) -> {
            CompletableFuture<R> unused = attempt(() -> handler.apply(request.get(), call.caller()))
                    .whenComplete((result, failure) -> {
                        R response = result != null ? result : refusal(method, statuses.of(failure));
                        count(method, statusOf.apply(response));
                        call.send(response);
                        call.end(io.grpc.Status.OK);
                    });
        });
    }

    /** A response that has only a status. */
    private static <R extends com.google.protobuf.Message> R refusal(MethodDescriptor<?, R> method, Status status) {
        R empty = method.parseResponse(InputStream.nullInputStream());
        Descriptors.FieldDescriptor field = empty.getDescriptorForType().findFieldByName("status");
        return method.parseResponse(
                empty.toBuilder().setField(field, status).build().toByteString().newInput());
    }

    private void receive(Supplier<ReceiveMessageRequest> request, ApiCall<ReceiveMessageResponse> call) {
        CompletableFuture<List<Message>> unused = attempt(() -> receiving.receive(
                        request.get(),
                        call.caller(),
                        call.memory(),
                        Context.current().getDeadline()))
                .whenComplete((messages, failure) -> {
                    Status status = messages != null && messages.isEmpty()
                            ? Statuses.of(Code.TOO_MANY_REQUESTS, "earlier responses have not been read")
                            : statuses.of(failure);
                    count(MessagingServiceGrpc.getReceiveMessageMethod(), status);
                    call.send(ReceiveMessageResponse.newBuilder()
                            .setStatus(status)
                            .build());
                    for (Message message : Objects.requireNonNullElse(messages, List.<Message>of())) {
                        call.send(ReceiveMessageResponse.newBuilder()
                                .setMessage(message)
                                .build());
                    }
                    call.send(ReceiveMessageResponse.newBuilder()
                            .setDeliveryTimestamp(
                                    Resources.timestamp(core.clock().wallMillis()))
                            .build());
                    call.end(io.grpc.Status.OK);
                });
    }

    private static <T> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> handler) {
        try {
            return handler.get();
        } catch (RuntimeException refusal) {
            return CompletableFuture.failedFuture(refusal);
        }
    }

    private static <R> MethodDescriptor<byte[], R> unparsed(MethodDescriptor<?, R> method) {
        return method.toBuilder(RequestParser.BYTES, method.getResponseMarshaller())
                .build();
    }

    /** The request is read only if the caller is admitted. Otherwise its supplier throws the refusal. */
    private <Q extends com.google.protobuf.Message, R> void singleRequest(
            MethodDescriptor<Q, R> method, BiConsumer<Supplier<Q>, ApiCall<R>> handler) {
        RequestParser<Q> parser = new RequestParser<>(method);
        service.addMethod(unparsed(method), (ServerCall<byte[], R> serverCall, Metadata headers) -> {
            ApiCall<R> call = new ApiCall<>(serverCall, headers, core);
            try {
                call.caller().admit(core);
                entrance.called(call.caller());
                call.requestMessage();
            } catch (ApiException refusal) {
                handler.accept(
                        () -> {
                            throw refusal;
                        },
                        call);
            }
            return new ServerCall.Listener<byte[]>() {
                private boolean received;

                @Override
                public void onMessage(byte[] request) {
                    received = true;
                    if (!call.isEnded()) {
                        handler.accept(() -> parser.parse(request), call);
                    }
                }

                @Override
                public void onHalfClose() {
                    if (!received) {
                        call.end(io.grpc.Status.INVALID_ARGUMENT.withDescription("the call has no request"));
                    }
                }

                @Override
                public void onCancel() {
                    call.caller().abort();
                }
            };
        });
    }

    private void count(MethodDescriptor<?, ?> method, Status status) {
        responses
                .computeIfAbsent(String.valueOf(method.getBareMethodName()), name -> new ConcurrentHashMap<>())
                .computeIfAbsent(status.getCode(), code -> new LongAdder())
                .increment();
    }
}
