package io.pharos.interop.replica;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.MoveSlots;
import io.pharos.protocol.internal.order.RouteUse;
import io.pharos.protocol.internal.order.SlotMove;
import io.pharos.protocol.internal.order.Slots;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/** A key that moves between two queues again and again, and a group that reads each queue in order. */
final class SlotLoad extends SteppedLoad {
    private static final String TOPIC = "moving";
    private static final String OUT_OF_ORDER = "a message before an earlier one of its key";

    private final Cluster cluster;
    private final Producer producer;
    private final PopConsumer consumer;
    private final Deliveries deliveries = new Deliveries();
    private final NavigableSet<Long> unprocessed = new TreeSet<>();

    SlotLoad(Clients clients) {
        super(Duration.ofSeconds(2));
        cluster = clients.cluster;
        producer = clients.producer;
        consumer = clients.consumer(TOPIC).startPoppingInOrder();
        deliveries.forbid(OUT_OF_ORDER);
    }

    @Override
    void step(long number) {
        send(2 * number);
        BrokerClient master = cluster.inspector.broker(cluster.inspector.routedMaster());
        Slots from = read(master).get(TOPIC);
        Slots to = Slots.of(Map.of(master.name(), from.places().size() == 2 ? 1 : 2), true);
        master.call(MoveSlots.of(
                TOPIC,
                new SlotMove(
                        from.isFixed() ? from : Slots.of(Map.of(master.name(), 2), true),
                        to.after(from, System.currentTimeMillis()),
                        false,
                        List.of(),
                        number % 2 == 0 ? RouteUse.ORDER_CONF : RouteUse.QUEUES_ONLY,
                        SlotMove.Kind.DIRECT,
                        List.of(GetSlots.Placement.REMAINDER))));
        send(2 * number + 1);
        receive();
    }

    private void send(long number) {
        // The hash of this key selects queue 1 of two, four or eight.
        producer.send(Message.of(TOPIC, Long.toString(number)).withOrderingKey("1"));
        deliveries.expect(Long.toString(number));
        unprocessed.add(number);
    }

    private void receive() {
        List<PoppedMessage> batch;
        do {
            batch = consumer.receive(32, Duration.ofSeconds(4), Duration.ofMillis(500));
            for (PoppedMessage popped : batch) {
                long number = Long.parseLong(popped.message().text());
                deliveries.receive(
                        unprocessed.remove(number) && unprocessed.lower(number) != null
                                ? OUT_OF_ORDER
                                : popped.message().text());
                consumer.ack(popped);
            }
        } while (!batch.isEmpty());
    }

    @Override
    public void assertDelivered() {
        receive();
        deliveries.check();
    }

    static Map<String, Slots> read(BrokerClient broker) {
        return Map.of(
                TOPIC,
                broker.read(new GetSlots(TOPIC), GetSlots::decodeStatus).get(0).slots());
    }
}
