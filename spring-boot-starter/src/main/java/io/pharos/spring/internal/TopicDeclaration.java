package io.pharos.spring.internal;

import io.pharos.admin.AdminFailure;
import io.pharos.admin.TopicDescription;
import io.pharos.admin.Topics;
import io.pharos.admin.internal.declaration.TopicHistory;
import io.pharos.client.error.PharosException;
import io.pharos.client.internal.Namespace;
import io.pharos.protocol.internal.lifetime.TopicHold;
import io.pharos.spring.DeclaredTopic;
import io.pharos.spring.PharosConnections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a topic the queues and attributes of a {@link DeclaredTopic}, each value once. Thread-safe. */
final class TopicDeclaration {
    private static final Logger LOG = LoggerFactory.getLogger(TopicDeclaration.class);

    private final DeclaredTopic declared;
    private final PharosConnections connections;
    private final String name;
    private final Consumer<Runnable> afterListeners;

    /** {@code afterListeners} runs a task once the listeners have started, and repeats it until it succeeds. */
    TopicDeclaration(
            DeclaredTopic declared,
            Namespace namespace,
            PharosConnections connections,
            Consumer<Runnable> afterListeners) {
        String groups = declared.attributes().get(TopicHold.GROUPS_ATTRIBUTE);
        this.declared = groups == null
                ? declared
                : declared.withAttribute(
                        TopicHold.GROUPS_ATTRIBUTE,
                        TopicHold.parseGroups(groups).stream()
                                .map(namespace::wrap)
                                .collect(Collectors.joining(TopicHold.SEPARATOR)));
        this.connections = connections;
        this.afterListeners = afterListeners;
        name = namespace.wrap(declared.name());
    }

    void apply() {
        TopicDescription existing = describe();
        TopicHistory history =
                TopicHistory.read(connections.admin(declared.connection()).access(), name);
        if (existing != null && hasHadMessages(existing)) {
            complete(existing, history);
        } else if (existing != null && !history.isEmpty()) {
            completeUnused(history);
        } else {
            create(history);
        }
    }

    /** Null if the topic does not exist. */
    private @Nullable TopicDescription describe() {
        try {
            return topics().describe(name);
        } catch (AdminFailure failure) {
            // While a broker group is down, only the route says whether the topic exists.
            if (failure.reason() == AdminFailure.Reason.NOT_FOUND
                    || (failure.reason() == AdminFailure.Reason.INCOMPLETE && !isRouted())) {
                return null;
            }
            throw failure;
        }
    }

    /** This also completes a creation that was interrupted. */
    private void create(TopicHistory history) {
        try {
            topics().create(name, declared.queues(), declared.attributes());
        } catch (AdminFailure refused) {
            if (refused.reason() == AdminFailure.Reason.INVALID_ARGUMENT || !isRouted()) {
                throw refused;
            }
            completeUnused(history);
            return;
        }
        history.record(declared.queues(), declared.attributes());
        history.recordBrokers();
    }

    private void completeUnused(TopicHistory history) {
        history.extendToNewBrokers();
        complete(topics().describe(name), history);
    }

    /** Such a topic stays on its broker groups, which an operator may have chosen. */
    private static boolean hasHadMessages(TopicDescription topic) {
        return topic.queues().stream().anyMatch(queue -> queue.maxOffset() > 0);
    }

    /** Nothing is lowered or overwritten. The record comes last, so that the next start completes an interrupted change. */
    private void complete(TopicDescription existing, TopicHistory history) {
        addAttributes(existing, history);
        boolean lacksQueues = existing.queues().stream().allMatch(queue -> queue.queueId() < declared.queues() - 1);
        boolean addsQueues = lacksQueues && !history.hadQueues(declared.queues());
        if (lacksQueues && !addsQueues) {
            LOG.warn(
                    "topic has fewer queues than declared, and keeps them topic=[{}] remedy=[change the declaration, or run"
                            + " 'pharos topic update {} --queues {}']",
                    name,
                    name,
                    declared.queues());
        }
        Runnable rest = () -> {
            if (addsQueues) {
                history.addQueues(declared.queues());
            }
            history.record(declared.queues(), declared.attributes());
        };
        if (addsQueues && hasHadMessages(existing)) {
            afterListeners.accept(rest);
        } else {
            rest.run();
        }
    }

    private void addAttributes(TopicDescription existing, TopicHistory history) {
        Map<String, String> missing = new TreeMap<>();
        declared.attributes().forEach((key, value) -> {
            String actual = existing.attributes().get(key);
            if (actual == null && !history.hadAttribute(key, value)) {
                missing.put(key, value);
            } else if (!value.equals(actual)) {
                LOG.warn(
                        "topic differs from its declaration topic=[{}] attribute=[{}] actual=[{}] declared=[{}]",
                        name,
                        key,
                        actual == null ? "" : actual,
                        value);
            }
        });
        if (!missing.isEmpty()) {
            topics().setAttributes(name, missing);
        }
    }

    /** Whether clients can find the topic, so that the application can run. */
    boolean isRouted() {
        try {
            return !connections
                    .client(declared.connection())
                    .queues(declared.name())
                    .isEmpty();
        } catch (PharosException missing) {
            return false;
        }
    }

    private Topics topics() {
        return connections.admin(declared.connection()).topics();
    }
}
