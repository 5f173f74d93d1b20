package io.pharos.admin.internal.topic;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.protocol.broker.GetTopicConfig;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.declaration.RecordDeclaration;
import io.pharos.protocol.internal.declaration.TopicRecord;
import io.pharos.protocol.json.Json;
import io.pharos.protocol.route.TopicConfigCodec;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** Reads and writes what applications have declared for a topic. Apache RocketMQ keeps nothing. */
public final class TopicRecords {
    private TopicRecords() {}

    /** Empty if the broker has no record or no such topic, or does not show it to this user. */
    public static TopicRecord read(BrokerClient broker, String topic) {
        Command response = broker.call(
                new GetTopicConfig(topic, null),
                ResponseCode.TOPIC_NOT_EXIST,
                ResponseCode.SYSTEM_ERROR,
                ResponseCode.NO_PERMISSION,
                ResponseCode.REQUEST_CODE_NOT_SUPPORTED);
        Map<String, String> members = new HashMap<>();
        if (response.code() == ResponseCode.SUCCESS) {
            AdminClient.decode(
                    broker.name(),
                    response.body(),
                    body -> Json.read(
                            topic,
                            body,
                            json -> TopicConfigCodec.read(
                                    topic, json, (member, value) -> members.put(member, Json.raw(value)))));
        }
        return TopicRecord.of(members);
    }

    /** Does nothing on a broker that lacks the topic. */
    public static void add(BrokerClient broker, String topic, TopicRecord added) {
        broker.call(
                RecordDeclaration.of(topic, added),
                ResponseCode.TOPIC_NOT_EXIST,
                ResponseCode.REQUEST_CODE_NOT_SUPPORTED);
    }

    /** Gives a broker that has just got a topic the record of the others, which may be removed later. */
    public static void copy(Collection<BrokerClient> sources, BrokerClient target, String topic) {
        TopicRecord all =
                sources.stream().map(source -> read(source, topic)).reduce(TopicRecord.EMPTY, TopicRecord::plus);
        if (!all.equals(TopicRecord.EMPTY)) {
            add(target, topic, all);
        }
    }
}
