package io.pharos.client.internal;

import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.route.Names;

/**
 * Maps the application's topic and group names to wire names as Apache's Java client does: {@code ns%name}, after the
 * prefix of a retry or dead-letter topic.
 *
 * @param name empty for none
 */
public record Namespace(String name) {
    public String wrap(String resource) {
        int at = prefixLength(resource);
        return name.isEmpty() || resource.startsWith(name + "%", at)
                ? resource
                : resource.substring(0, at) + name + "%" + resource.substring(at);
    }

    public MessageQueue wrap(MessageQueue queue) {
        return new MessageQueue(wrap(queue.topic()), queue.brokerName(), queue.queueId());
    }

    public String unwrap(String resource) {
        int at = prefixLength(resource);
        return name.isEmpty() || !resource.startsWith(name + "%", at)
                ? resource
                : resource.substring(0, at) + resource.substring(at + name.length() + 1);
    }

    public MessageQueue unwrap(MessageQueue queue) {
        return new MessageQueue(unwrap(queue.topic()), queue.brokerName(), queue.queueId());
    }

    private static int prefixLength(String resource) {
        if (resource.startsWith(Names.RETRY)) {
            return Names.RETRY.length();
        }
        return resource.startsWith(Names.DEAD_LETTERS) ? Names.DEAD_LETTERS.length() : 0;
    }
}
