package io.pharos.nameserver.handler;

import io.pharos.nameserver.access.BrokerNameOwners;
import io.pharos.nameserver.kv.PublishedSlots;
import io.pharos.nameserver.route.BrokerIdentity;
import io.pharos.nameserver.route.Routes;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.order.PublishSlots;
import io.pharos.protocol.internal.registration.RouteUsage;
import io.pharos.protocol.namesrv.BrokerHeartbeat;
import io.pharos.protocol.namesrv.DeleteTopic;
import io.pharos.protocol.namesrv.QueryDataVersion;
import io.pharos.protocol.namesrv.RegisterTopic;
import io.pharos.protocol.namesrv.UnregisterBroker;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.DataVersionCodec;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.remoting.Exchange;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Who;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Handles broker and topic requests other than broker registration. */
final class BrokerHandlers {
    private final Routes routes;
    private final BrokerNameOwners owners;
    private final PublishedSlots slots;

    BrokerHandlers(Routes routes, BrokerNameOwners owners, PublishedSlots slots) {
        this.slots = slots;

        this.routes = routes;
        this.owners = owners;
    }

    Reply heartbeat(BrokerHeartbeat request, Exchange exchange) {
        owners.check("BROKER_HEARTBEAT", request.brokerName(), exchange.credential());
        routes.heartbeat(
                request.clusterName(),
                request.brokerAddr(),
                exchange.connection().id());
        return Reply.OK;
    }

    Reply dataVersion(QueryDataVersion request, Exchange exchange) {
        owners.check("QUERY_DATA_VERSION", request.brokerName(), exchange.credential());
        DataVersion stored = routes.dataVersion(request.clusterName(), request.brokerAddr());
        routes.heartbeat(
                request.clusterName(),
                request.brokerAddr(),
                exchange.connection().id());
        if (stored == null) {
            return Reply.ok(new QueryDataVersion.Answer(true).toExt());
        }
        boolean changed = !request.body().hasRemaining() || !stored.equals(DataVersionCodec.decode(request.body()));
        ExtFields.Builder fields = ExtFields.builder()
                .put(
                        RouteUsage.FIELD,
                        routes.usage().fieldFor(exchange.command().ext()));
        new QueryDataVersion.Answer(changed).toExt().forEach(fields::put);
        return Reply.ok(fields.build(), DataVersionCodec.encode(stored));
    }

    CompletionStage<Reply> unregister(UnregisterBroker request, Exchange exchange) {
        owners.check("UNREGISTER_BROKER", request.brokerName(), exchange.credential());
        BrokerIdentity broker = new BrokerIdentity(
                request.clusterName(), request.brokerName(), request.brokerId(), request.brokerAddr());
        return routes.unregister(List.of(broker), exchange.connection().id()).thenApply(done -> Reply.OK);
    }

    Reply publishSlots(PublishSlots request, Exchange exchange) {
        owners.check("PUBLISH_SLOTS", request.brokerName(), exchange.credential());
        slots.publish(request);
        return Reply.OK;
    }

    CompletionStage<Reply> deleteTopic(DeleteTopic request, Exchange exchange, Executor disk) {
        return slots.contains(request.topic())
                ? CompletableFuture.runAsync(() -> slots.remove(request.topic()), disk)
                        .thenCompose(done -> deleteRoute(request, exchange))
                : deleteRoute(request, exchange);
    }

    private CompletionStage<Reply> deleteRoute(DeleteTopic request, Exchange exchange) {
        String cluster = request.clusterName();
        return routes.deleteTopic(request.topic(), cluster).thenApply(removed -> {
            if (!removed.isEmpty()) {
                Audit.changed(
                        "topic deleted",
                        request.topic(),
                        Who.of(exchange),
                        "on " + String.join(",", removed),
                        "routes removed");
            }
            return Reply.OK;
        });
    }

    CompletionStage<Reply> registerTopic(RegisterTopic request, Exchange exchange) {
        if (!request.body().hasRemaining()) {
            return CompletableFuture.completedFuture(Reply.OK);
        }
        List<QueueData> queues = RouteCodec.decode(request.body()).queues();
        queues.forEach(queue -> owners.check("REGISTER_TOPIC_IN_NAMESRV", queue.brokerName(), exchange.credential()));
        return routes.registerTopic(request.topic(), queues).thenApply(done -> Reply.OK);
    }
}
