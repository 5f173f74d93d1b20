package io.pharos.admin.internal.declaration;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicChange;
import io.pharos.admin.internal.topic.TopicRecords;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.declaration.TopicRecord;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What applications had declared for a topic when it was read. A topic that lacks such a value has lost it to an operator. Thread-safe. */
public final class TopicHistory {
    private static final Logger LOG = LoggerFactory.getLogger(TopicHistory.class);

    private final AdminAccess admin;
    private final String topic;
    private final Survey<TopicRecord> records;
    private final TopicRecord all;

    private TopicHistory(AdminAccess admin, String topic, Survey<TopicRecord> records) {
        this.admin = admin;
        this.topic = topic;
        this.records = records;
        all = records.value().values().stream().reduce(TopicRecord.EMPTY, TopicRecord::plus);
    }

    /** Reads the brokers that respond. */
    public static TopicHistory read(AdminAccess admin, String topic) {
        return admin.query(() -> {
            ResourceNames.checkTopic(topic);
            return new TopicHistory(
                    admin, topic, Survey.of(admin.client(), admin.scope(), broker -> TopicRecords.read(broker, topic)));
        });
    }

    /** Whether no declaration is recorded. */
    public boolean isEmpty() {
        return all.equals(TopicRecord.EMPTY);
    }

    public boolean hadAttribute(String name, String value) {
        return all.values().contains(attribute(name, value));
    }

    /** Without a record, messages in a queue that the topic no longer has show that an operator has lowered the number. */
    public boolean hadQueues(int queues) {
        if (!isEmpty()) {
            return all.values().contains(queues(queues));
        }
        return admin.query(() -> records.value().keySet().stream().anyMatch(broker -> hasRemovedQueue(broker, queues)));
    }

    private boolean hasRemovedQueue(BrokerClient broker, int queues) {
        TopicConfig present = broker.topicsFor(topic).get(topic);
        return present != null
                && broker.ranges(topic, queues).stream()
                        .skip(Math.max(present.readQueues(), present.writeQueues()))
                        .anyMatch(range -> range.max() > 0);
    }

    /** Creates the topic where it is missing, with its present settings, unless it was declared for the same broker groups before. */
    public void extendToNewBrokers() {
        if (!all.values().contains(brokers())) {
            admin.tryChange(() -> new TopicAdmin(admin.client(), false)
                            .create(admin.scope(), topic, new TopicChange(null, null, null, null, Map.of())))
                    .ifPresentOrElse(
                            reason -> LOG.info("declared topic not extended topic=[{}] reason=[{}]", topic, reason),
                            this::recordBrokers);
        }
    }

    /** Raises the number of queues. The masters finish a slow move of keys afterwards, so that no start waits for it. */
    public void addQueues(int queues) {
        TopicChange change = new TopicChange(queues, queues, null, null, Map.of());
        admin.change(() -> new TopicAdmin(admin.client(), false).updateAsConfirmed(admin.scope(), topic, change));
    }

    /** Records that the topic was created on all broker groups. */
    public void recordBrokers() {
        add(new TopicRecord(List.of(brokers())));
    }

    /** Records a declaration that has had its effect. */
    public void record(int queues, Map<String, String> attributes) {
        add(new TopicRecord(Stream.concat(
                        Stream.of(queues(queues)),
                        attributes.entrySet().stream().map(each -> attribute(each.getKey(), each.getValue())))
                .toList()));
    }

    /** A failure is only logged, because an application that may not create the topic can use it nevertheless. */
    private void add(TopicRecord declared) {
        TopicRecord wanted = all.plus(declared);
        List<BrokerClient> lacking = records.value().entrySet().stream()
                .filter(on -> !on.getValue().covers(declared))
                .map(Map.Entry::getKey)
                .toList();
        admin.query(() -> admin.client().gather(lacking, broker -> {
                    TopicRecords.add(broker, topic, wanted);
                    return true;
                }))
                .failures()
                .forEach(failure -> LOG.info(
                        "declaration not recorded topic=[{}] broker=[{}] reason=[{}]",
                        topic,
                        failure.target(),
                        failure.detail()));
    }

    private static String queues(int count) {
        return "queues=" + count;
    }

    private static String attribute(String name, String value) {
        return ChangeTag.ATTRIBUTE + name + "=" + value;
    }

    /** A hash, so that the record's size does not depend on that of the cluster. */
    private String brokers() {
        return "brokers="
                + Integer.toHexString(records.value().keySet().stream()
                        .map(BrokerClient::name)
                        .sorted()
                        .collect(Collectors.joining(" "))
                        .hashCode());
    }
}
