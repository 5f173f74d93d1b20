package io.pharos.broker.client.session;

import static io.pharos.remoting.Handler.answering;

import io.pharos.base.Clock;
import io.pharos.broker.client.filter.SqlFilters;
import io.pharos.protocol.broker.CheckClientConfig;
import io.pharos.protocol.broker.ClientConnection;
import io.pharos.protocol.broker.ConsumerConnections;
import io.pharos.protocol.broker.GetAllProducerInfo;
import io.pharos.protocol.broker.GetConsumerConnectionList;
import io.pharos.protocol.broker.GetConsumerListByGroup;
import io.pharos.protocol.broker.GetProducerConnectionList;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.LockQueues;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.QuerySubscriptionByConsumer;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.broker.UnregisterClient;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.RequestTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/** Handles heartbeats, queue locks and queries about connected clients. */
public final class ClientHandlers {
    private final Clients clients;
    private final QueueLocks locks;
    private final StuckQueues stuck;
    private final HeartbeatAdmission admission;

    /**
     * Creates the handlers.
     *
     * @param subscribed called for each heartbeat after it takes effect; returns whether the client still has pulls for
     *     a subscription that it has not reported
     */
    public ClientHandlers(
            Clients clients,
            QueueLocks locks,
            HeartbeatGroups groups,
            StuckQueues stuck,
            Predicate<Connection> subscribed) {
        this.clients = clients;
        this.locks = locks;
        this.stuck = stuck;
        admission = new HeartbeatAdmission(clients, groups, subscribed);
    }

    /**
     * Registers the handlers.
     *
     * @param admin runs the requests that may take long
     */
    public void enter(RequestTable.Builder table, Executor admin, SqlFilters filters, Clock clock) {
        table.onEventLoop(HeartBeat.SPEC, admission::heartbeat)
                .on(filters.executor(), CheckClientConfig.SPEC, answering(new SubscriptionCheck(filters, clock)::check))
                .onEventLoop(UnregisterClient.SPEC, answering(this::unregister))
                .onEventLoop(
                        GetConsumerListByGroup.SPEC,
                        (request, exchange) -> clients.turnOf(
                                        request.consumerGroup(),
                                        exchange.connection().id())
                                .thenApply(turn -> members(request)))
                .onEventLoop(LockQueues.LOCK, answering(this::lock))
                .onEventLoop(LockQueues.UNLOCK, answering(this::unlock))
                .on(admin, GetConsumerConnectionList.SPEC, answering((request, on) -> consumers(request)))
                .on(admin, GetProducerConnectionList.SPEC, answering((request, on) -> producers(request)))
                .on(admin, GetAllProducerInfo.SPEC, answering((request, on) -> allProducers()))
                .on(admin, QuerySubscriptionByConsumer.SPEC, answering((request, on) -> subscription(request)));
    }

    private Reply unregister(UnregisterClient request, Exchange exchange) {
        clients.unregister(request.clientId(), request.producerGroup(), request.consumerGroup(), exchange.connection());
        return Reply.OK;
    }

    private Reply members(GetConsumerListByGroup request) {
        ByteBuffer ids = clients.idList(request.consumerGroup(), request.topic());
        if (ids == null) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "no consumer for this group, " + Quoted.bounded(request.consumerGroup()));
        }
        if (request.topic() == null) {
            return new Reply(ResponseCode.SUCCESS, null, ExtFields.EMPTY, ids);
        }
        ConsumerGroup group = clients.group(request.consumerGroup());
        List<String> differences = group == null ? List.of() : group.differences();
        // The last sentence is about a member; the first may count messages, and so keeps changing.
        String difference = differences.isEmpty() ? GetConsumerListByGroup.NO_DIFFERENCE : differences.getLast();
        return new Reply(ResponseCode.SUCCESS, null, ExtFields.of(GetConsumerListByGroup.DIFFERENCE, difference), ids);
    }

    private Reply lock(LockQueues request, Exchange exchange) {
        Connection connection = exchange.connection();
        clients.checkNotRefused(connection.id());
        SortedSet<MessageQueue> granted = clients.mayLock(request.group(), request.clientId(), connection.id())
                ? locks.lock(request, connection)
                : Collections.emptySortedSet();
        return Reply.ok(new LockQueues.Answer(granted).encode());
    }

    private Reply unlock(LockQueues request, Exchange exchange) {
        clients.checkNotRefused(exchange.connection().id());
        locks.unlock(request);
        return Reply.OK;
    }

    private Reply consumers(GetConsumerConnectionList request) {
        ConsumerGroup group = clients.group(request.consumerGroup());
        if (group == null) {
            throw new RequestFailed(
                    ResponseCode.CONSUMER_NOT_ONLINE,
                    "the consumer group[" + Quoted.bounded(request.consumerGroup()) + "] not online");
        }
        List<ClientConnection> connections = group.members().stream()
                .map(member -> new ClientConnection(
                        member.clientId(),
                        member.connection().peer(),
                        String.valueOf(member.language()),
                        member.version()))
                .toList();
        List<String> findings = new ArrayList<>(clients.findings(group));
        findings.addAll(stuck.findings(group.name()));
        Membership first = group.members().iterator().next().membership();
        return Reply.ok(new ConsumerConnections(
                        connections,
                        group.subscriptions(),
                        first.consumeType(),
                        first.messageModel(),
                        first.consumeFromWhere(),
                        findings)
                .encode());
    }

    private Reply producers(GetProducerConnectionList request) {
        List<ClientConnection> connections = clients.producers().of(request.producerGroup()).stream()
                .map(producer -> new ClientConnection(
                        producer.clientId(), producer.remote(), producer.language(), producer.version()))
                .toList();
        if (connections.isEmpty()) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "the producer group[" + Quoted.bounded(request.producerGroup()) + "] not exist");
        }
        return Reply.ok(
                new GetProducerConnectionList.Answer(connections, clients.producerFindings(request.producerGroup()))
                        .encode());
    }

    private Reply allProducers() {
        return Reply.ok(new GetAllProducerInfo.Answer(clients.producers().all()).encode());
    }

    private Reply subscription(QuerySubscriptionByConsumer request) {
        ConsumerGroup group = clients.group(request.group());
        Subscription subscription = group == null ? null : group.subscriptions().get(String.valueOf(request.topic()));
        return Reply.ok(
                new QuerySubscriptionByConsumer.Answer(request.group(), request.topic(), subscription).encode());
    }
}
