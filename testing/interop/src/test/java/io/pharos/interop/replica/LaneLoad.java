package io.pharos.interop.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.internal.group.GetLanes;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** A base group, and a lane that is opened and closed again and again. The lane leaves some messages for the hand-back. */
final class LaneLoad extends SteppedLoad {
    private static final String BASE = "released";
    private static final String LANE = "released-canary";
    private static final Duration INVISIBLE = Duration.ofSeconds(4);
    private static final Duration WAIT = Duration.ofMillis(50);
    private static final String STRAY = "an unmarked message in the lane";

    private final Cluster cluster;
    private final Producer producer;
    private final PopConsumer base;
    private final Deliveries deliveries = new Deliveries();

    LaneLoad(Clients clients) {
        super(Duration.ofSeconds(1));
        cluster = clients.cluster;
        producer = clients.producer;
        base = clients.consumer(BASE).startPopping();
        deliveries.forbid(STRAY);
    }

    /** Without a connected consumer, a lane hands its messages back as soon as their invisible time ends. */
    @Override
    void step(long number) {
        BrokerClient master = setClosed(false);
        popInLane(master);
        for (String mark : List.of("gray", "none")) {
            producer.send(Message.of(BASE, mark + number).withProperty("env", mark));
            deliveries.expect(mark + number);
        }
        popInLane(master);
        setClosed(number % 3 == 0);
        receive();
    }

    private BrokerClient setClosed(boolean closed) {
        BrokerClient master = cluster.inspector.broker(cluster.inspector.routedMaster());
        master.putGroup(
                GroupConfig.of(LANE)
                        .withAttributes(Map.of(
                                "lane.of", BASE, "lane.match", "env=gray", "lane.closed", Boolean.toString(closed))),
                Integer.MAX_VALUE);
        return master;
    }

    private void popInLane(BrokerClient master) {
        Command response = master.call(
                new PopMessage(LANE, BASE, -1, 32, 1_000, 250, 0, true, null, null, false, null),
                PopCodes.POLLING_TIMEOUT);
        for (MessageRecord record : Records.of(response.body())) {
            String body = UTF_8.decode(record.body()).toString();
            if (!body.startsWith("gray")) {
                deliveries.receive(STRAY);
            } else if (body.hashCode() % 2 == 0) {
                deliveries.receive(body);
                master.call(
                        AckMessage.of(
                                LANE,
                                BASE,
                                PopMessage.Answer.from(response.ext()).receipt(record, master.name())),
                        PopCodes.NO_MESSAGE);
            }
        }
    }

    private void receive() {
        for (PoppedMessage popped : base.receive(32, INVISIBLE, WAIT)) {
            deliveries.receive(popped.message().text());
            base.ack(popped);
        }
    }

    @Override
    public void assertDelivered() {
        assertThat(setClosed(true).lanes(LANE)).map(GetLanes.Row::state).contains(GetLanes.State.CLOSED);
        receive();
        deliveries.check();
    }

    /** A replica's periods, from its snapshot. That begins with its log offset, which may differ. */
    static Map<String, String> read(Path store) throws IOException {
        byte[] snapshot = GenerationalFile.sealed(store.resolve("config/state/lanes"), 2, FileOps.system())
                .load()
                .content()
                .orElseThrow();
        return Map.of("periods", HexFormat.of().formatHex(snapshot, Long.BYTES, snapshot.length));
    }
}
