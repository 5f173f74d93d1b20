package io.pharos.broker.admin.catalog;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A broker's users, settings, quotas, groups and topics, each as named fields. A change blocks, and throws if it is refused. */
interface Tables {
    /** Null if the subject does not exist. */
    @Nullable
    Map<String, String> read(Key key);

    /** As {@link #read}, with what another broker needs to copy the subject. */
    default @Nullable Map<String, String> export(Key key) {
        return read(key);
    }

    /** Creates the subject, or replaces its fields. */
    void write(Key key, Map<String, String> fields);

    /** Deletes the subject with all that it holds. */
    void delete(Key key);

    /** The messages of a topic, or the dead letters of a consumer group. */
    long messages(Key key);

    /** Whether any topic of an application has a message. */
    boolean hasMessages();

    /** How many messages a topic would hide or expire with another value of one of {@link Losses#FIELDS}. */
    long messagesLostBy(String topic, String field, @Nullable String value);

    /** Removes the messages of a topic that were stored up to a time, in milliseconds since 1970. */
    void purge(String topic, long millis);
}
