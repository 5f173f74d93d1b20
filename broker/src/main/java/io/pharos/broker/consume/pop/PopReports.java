package io.pharos.broker.consume.pop;

import static io.pharos.broker.core.request.RequestDescriptor.query;

import io.pharos.broker.client.session.Clients;
import io.pharos.broker.client.session.Member;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Pool;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.group.GetQueueHolders;
import io.pharos.protocol.internal.pop.GetPopConsumers;
import io.pharos.protocol.internal.pop.ListPopRetries;
import io.pharos.remoting.Handler;
import java.util.ArrayList;
import java.util.List;

/** The requests by which tools see pop consumers, their retries, and the holders of queues. */
record PopReports(
        Clients clients,
        PopConsumers consumers,
        LeaseReports leases,
        UnorderedReads unordered,
        QueueHandover handover) {
    void enter(Contributions broker) {
        broker.requests(
                        query(GetPopConsumers.SPEC),
                        query(ListPopRetries.SPEC),
                        query(GetQueueHolders.SPEC).onGroup(GetQueueHolders::group))
                .on(
                        broker.pool(Pool.ADMIN),
                        GetPopConsumers.SPEC,
                        Handler.answering(
                                (request, exchange) -> Reply.ok(describe().encode())))
                .on(
                        broker.pool(Pool.ADMIN),
                        ListPopRetries.SPEC,
                        Handler.answering((request, exchange) -> Reply.ok(ListPopRetries.encode(leases.retries()))))
                .on(
                        broker.pool(Pool.ADMIN),
                        GetQueueHolders.SPEC,
                        Handler.answering((request, exchange) ->
                                Reply.ok(GetQueueHolders.encode(handover.holders(request.group())))));
    }

    /** A gRPC consumer is a member only where its calls enter, which may be a slave. */
    private GetPopConsumers.Answer describe() {
        List<GetPopConsumers.Consumer> all = new ArrayList<>(consumers.list());
        clients.groups()
                .forEach((name, group) -> group.members().stream()
                        .filter(member ->
                                "CONSUME_POP".equals(member.membership().consumeType()))
                        .forEach(member -> {
                            if (member.subscriptions().isEmpty()) {
                                all.add(describe(name, member, "", ""));
                            }
                            member.subscriptions()
                                    .forEach((topic, subscription) ->
                                            all.add(describe(name, member, topic, subscription.expression())));
                        }));
        return new GetPopConsumers.Answer(
                all,
                leases.held(),
                unordered.list(),
                List.copyOf(leases.activeTopics().keySet()));
    }

    private static GetPopConsumers.Consumer describe(String group, Member member, String topic, String expression) {
        return new GetPopConsumers.Consumer(
                group,
                member.clientId(),
                member.connection().peer(),
                String.valueOf(member.language()),
                topic,
                expression);
    }
}
