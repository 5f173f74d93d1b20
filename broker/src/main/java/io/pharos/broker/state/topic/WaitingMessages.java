package io.pharos.broker.state.topic;

import io.pharos.broker.storage.store.RecordScan;
import io.pharos.protocol.message.MessageRecord;
import java.io.IOException;
import java.util.Set;

/** The messages that a feature keeps until they are due, as its part of what groups are owed. Thread-safe; blocks on disk I/O. */
public interface WaitingMessages {
    /** Whether this feature still keeps a record. */
    boolean contains(MessageRecord record) throws IOException;

    /** Passes on those that wait for some topics. One that it omits because it has become due is in its queue by then. */
    void forEachOf(Set<String> topics, RecordScan.Sink sink) throws IOException;
}
