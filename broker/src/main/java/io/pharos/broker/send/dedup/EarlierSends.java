package io.pharos.broker.send.dedup;

import io.pharos.protocol.internal.order.FindEarlierSends;
import io.pharos.protocol.message.MessageRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What other broker groups have stored before a command moved a topic's keys. Thread-safe; never blocks. */
public interface EarlierSends {
    /** Whether keys of a topic have moved so recently that another group's window may have their ids. */
    boolean mayExist(String topic, long windowMillis);

    /** The records of the groups that respond. It never fails. {@code onSilence} runs for each group that does not. */
    CompletableFuture<List<MessageRecord>> find(FindEarlierSends request, Runnable onSilence);
}
