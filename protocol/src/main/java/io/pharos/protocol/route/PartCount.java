package io.pharos.protocol.route;

import io.pharos.protocol.internal.registration.RegistrationParts;
import io.pharos.protocol.json.Json;

/**
 * Limits the number of topics, attributes and mapped queues in one registration. Each uses a few hundred bytes of heap,
 * however small it is on the wire, and a body could hold millions. Not thread-safe.
 */
final class PartCount {
    private static final int MAX_PARTS = RegistrationParts.MAX;
    private static final int MAX_ATTRIBUTES = 1_000;

    private final String what;
    private int parts;

    /**
     * Creates a counter.
     *
     * @param what names the body in error messages
     */
    PartCount(String what) {
        this.what = what;
    }

    void add(TopicConfig topic) {
        add(1 + topic.attributes().size());
    }

    void add(QueueMapping mapping) {
        add(1 + mapping.currIdMap().size());
    }

    private void add(int more) {
        parts += more;
        if (parts > MAX_PARTS) {
            throw Json.refused(
                    what,
                    "it has more than " + MAX_PARTS
                            + " topics, attributes and mapped queues; spread the topics over several"
                            + " brokers, or raise PHAROS_HEAP");
        }
    }

    /** Rejects a topic that has too many attributes. */
    static void checkAttributeCount(String what, int attributes) {
        if (attributes > MAX_ATTRIBUTES) {
            throw Json.refused(what, "a topic has more than " + MAX_ATTRIBUTES + " attributes");
        }
    }
}
