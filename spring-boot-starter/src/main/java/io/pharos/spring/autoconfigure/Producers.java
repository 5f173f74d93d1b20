package io.pharos.spring.autoconfigure;

import io.pharos.client.PharosClient;
import io.pharos.client.producer.ProducerBuilder;
import io.pharos.client.producer.TransactionChecker;
import io.pharos.spring.internal.PharosProperties;
import java.util.List;
import java.util.Objects;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/** Applies the properties to a producer. An empty property counts as not set. */
final class Producers {
    private Producers() {}

    /** A builder without transactions. */
    static ProducerBuilder builder(PharosClient client, PharosProperties.Producer properties) {
        ProducerBuilder builder = client.producer()
                .sendTimeout(properties.sendTimeout())
                .bufferBytes(PharosProperties.bytes(properties.bufferSize()))
                .maxMessageBytes(PharosProperties.bytes(properties.maxMessageSize()))
                .autoCreateTopics(properties.autoCreateTopics());
        String group = Objects.requireNonNullElse(properties.group(), "");
        if (!group.isEmpty()) {
            builder.group(group);
        }
        if (properties.compression() != null) {
            builder.compression(properties.compression());
        }
        return builder;
    }

    /** {@code checkerBeans} are the names of the beans for which {@code checker} stands. */
    static ProducerBuilder builder(
            PharosClient client,
            PharosProperties.Producer properties,
            List<String> checkerBeans,
            TransactionChecker checker) {
        String[] topics = properties.transactionTopics().toArray(String[]::new);
        if (StringUtils.hasText(properties.transactionTable())) {
            Assert.state(
                    checkerBeans.contains(TransactionTableConfiguration.BEAN),
                    "pharos.producer.transaction-table is set, but spring-jdbc is missing; add spring-boot-starter-jdbc");
            Assert.state(
                    checkerBeans.size() == 1,
                    "pharos.producer.transaction-table is set, and there are the TransactionChecker beans "
                            + checkerBeans + "; remove your own bean, or the property");
        }
        if (checkerBeans.isEmpty()) {
            Assert.state(
                    topics.length == 0,
                    "pharos.producer.transaction-topics is set, but no bean is a TransactionChecker; set"
                            + " pharos.producer.transaction-table, or add such a bean");
            return builder(client, properties);
        }
        Assert.state(
                StringUtils.hasLength(properties.group()) && topics.length > 0,
                "brokers cannot reach the TransactionChecker bean; set pharos.producer.group to a name that only this"
                        + " application uses, and list the topics in pharos.producer.transaction-topics");
        return builder(client, properties).transactionChecker(checker, topics);
    }
}
