package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Raw requests of the group "consumers" for the topic T, which has one queue. */
final class LifetimeRig implements AutoCloseable {
    static final String GROUP = "consumers";

    final GroupRig group;
    Broker broker;

    LifetimeRig(GroupRig group) {
        this.group = group;
    }

    Command ask(Request request) throws Exception {
        return group.rig.ask(broker, request);
    }

    Command ok(Request request) throws Exception {
        Command response = ask(request);
        assertThat(response.code()).as(response.remark()).isZero();
        return response;
    }

    /** Attributes are {@code name=value}. */
    void topic(String... attributes) throws Exception {
        ok(BatchTopicsTest.topic("T", attributes));
    }

    void group(String name, Map<String, String> attributes) throws Exception {
        ok(new CreateGroup(GroupConfig.of(name).withAttributes(attributes)));
    }

    /** The body is the unique key. Properties are {@code name=value}. */
    Command trySend(String topic, String body, String... properties) throws Exception {
        String text = Stream.concat(Stream.of("UNIQ_KEY=" + body), Stream.of(properties))
                .map(property -> property.replace('=', '\1') + '\2')
                .collect(Collectors.joining());
        return group.rig.send(broker, topic, body, text);
    }

    void send(String body, String... properties) throws Exception {
        Command response = trySend("T", body, properties);
        assertThat(response.code()).as(response.remark()).isZero();
    }

    void after(Duration time) {
        group.setClockAhead(time);
    }

    /** What a consumer gets that pulls a whole queue. */
    List<MessageRecord> records(String consumerGroup, String topic) throws Exception {
        List<MessageRecord> all = new ArrayList<>();
        for (long offset = 0; ; ) {
            Command response = ask(new PullMessage(
                    false, consumerGroup, topic, 0, offset, 32, PullMessage.SUBSCRIPTION, 0, 0, "*", 0, "TAG", null));
            if (response.code() == ResponseCode.PULL_NOT_FOUND || response.code() == ResponseCode.TOPIC_NOT_EXIST) {
                return all;
            }
            assertThat(response.code())
                    .as(response.remark())
                    .isIn(ResponseCode.SUCCESS, ResponseCode.PULL_RETRY_IMMEDIATELY, ResponseCode.PULL_OFFSET_MOVED);
            all.addAll(Records.of(response.body()));
            offset = PullMessage.Answer.from(response.ext()).nextOffset();
        }
    }

    List<String> pull(String topic) throws Exception {
        return bodies(records(GROUP, topic));
    }

    /** As the tools read it. */
    List<String> stored(String topic) throws Exception {
        return bodies(records("TOOLS_CONSUMER", topic));
    }

    List<String> pop(int max, Duration invisible, boolean ordered) throws Exception {
        Command response =
                ask(new PopMessage(GROUP, "T", 0, max, invisible.toMillis(), 0, 0, true, null, null, ordered, null));
        assertThat(response.code()).as(response.remark()).isIn(ResponseCode.SUCCESS, PopCodes.POLLING_TIMEOUT);
        return bodies(Records.of(response.body()));
    }

    static List<String> bodies(List<MessageRecord> records) {
        return records.stream().map(MessagingFixture::body).toList();
    }

    @Override
    public void close() {
        group.close();
    }
}
