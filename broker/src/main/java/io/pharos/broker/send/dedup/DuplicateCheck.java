package io.pharos.broker.send.dedup;

import io.pharos.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Which messages of a request are new, and what the others repeat. */
final class DuplicateCheck {
    private final List<Message> fresh;
    private final int[] positions;
    private final @Nullable Original[] originals;

    DuplicateCheck(int messages) {
        fresh = new ArrayList<>(messages);
        positions = new int[messages];
        originals = new Original[messages];
    }

    void addFresh(int index, Message message) {
        positions[index] = fresh.size();
        fresh.add(message);
    }

    void addRepeat(int index, Original original) {
        originals[index] = original;
    }

    /** The message has the id of an earlier one of the request. */
    void addSame(int index, int earlier) {
        positions[index] = positions[earlier];
        originals[index] = originals[earlier];
    }

    /** The messages to store, in their order. The first of each id carries the mark that the index is derived from. */
    List<Message> fresh() {
        return fresh;
    }

    /** The number of messages in the request. */
    int size() {
        return positions.length;
    }

    /** What a message of the request repeats; null if it has a {@link #position}. */
    @Nullable
    Original original(int index) {
        return originals[index];
    }

    /** The message among {@link #fresh} that stands for one of the request. */
    int position(int index) {
        return positions[index];
    }
}
