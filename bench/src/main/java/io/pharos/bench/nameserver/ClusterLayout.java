package io.pharos.bench.nameserver;

import io.pharos.bench.load.Frame;
import java.util.List;
import java.util.zip.CRC32;

/**
 * A cluster of brokers and their topics, and the requests that its brokers and clients send.
 *
 * @param brokers number of brokers
 * @param topics number of topics, all of which every broker has
 */
record ClusterLayout(int brokers, int topics) {
    private static final String CLUSTER = "prod-cluster";
    private static final List<String> DOMAINS =
            List.of("trade-order", "payment", "inventory", "logistics", "member-account", "risk-control", "marketing");
    private static final List<String> EVENTS =
            List.of("created", "paid", "cancelled-delay", "refund-requested", "shipped", "status-changed");

    String broker(int index) {
        return "broker-prod-" + index;
    }

    /** The system topics of an Apache RocketMQ broker. */
    List<String> ownTopics(int broker) {
        return List.of(
                "SELF_TEST_TOPIC",
                "BenchmarkTest",
                "OFFSET_MOVED_EVENT",
                "SCHEDULE_TOPIC_XXXX",
                "TBW102",
                CLUSTER,
                broker(broker));
    }

    String topic(int index) {
        return "%s_%s_%05d"
                .formatted(
                        DOMAINS.get(index % DOMAINS.size()), EVENTS.get(index / DOMAINS.size() % EVENTS.size()), index);
    }

    Frame routeQuery(int topic) {
        return Frame.of(105, "\"topic\":\"" + topic(topic) + "\"", new byte[0]);
    }

    Frame heartbeat(int broker) {
        return Frame.of(904, identity(broker), new byte[0]);
    }

    private String identity(int broker) {
        return "\"brokerAddr\":\"" + address(broker) + "\",\"brokerId\":\"0\",\"brokerName\":\"" + broker(broker)
                + "\",\"clusterName\":\"" + CLUSTER + "\"";
    }

    private static String address(int broker) {
        return "10.20." + broker / 250 + "." + (broker % 250 + 1) + ":10911";
    }

    /** The frame of a registration around the given body. */
    Frame registration(int broker, byte[] body) {
        CRC32 crc = new CRC32();
        crc.update(body);
        String extFields = "\"bodyCrc32\":\"" + (crc.getValue() & 0x7fffffff) + "\"," + identity(broker)
                + ",\"compressed\":\"false\",\"enableActingMaster\":\"false\",\"haServerAddr\":\""
                + address(broker).replace("10911", "10912") + "\"";
        return Frame.of(103, extFields, body);
    }
}
