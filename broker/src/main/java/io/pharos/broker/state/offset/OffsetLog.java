package io.pharos.broker.state.offset;

import io.pharos.protocol.broker.ConsumerOffsets;
import java.io.IOException;
import java.util.List;

/** Stores the changes of {@link Offsets}. In a broker, this is {@link OffsetState}. */
interface OffsetLog {
    boolean isMaster();

    /** Queues a line of the history or the starts for the other replicas. */
    void logHistory(String line);

    boolean hasUnloggedHistory();

    /** Appends the current state of entries without waiting; false if they were refused. */
    boolean offer(List<GroupTopic> keys);

    /** Stores replaced entries, and then runs {@code change}, which makes the same change in the table. */
    void commit(ConsumerOffsets entries, Runnable change) throws IOException;

    /** As {@link #commit}, for all offsets of a topic or a group. */
    void commitDeletion(int kind, String name, Runnable change);

    /** Records a changed entry if the broker is a slave; false on a master. */
    boolean committedOnSlave(GroupTopic key);
}
