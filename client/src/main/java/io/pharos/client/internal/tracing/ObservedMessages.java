package io.pharos.client.internal.tracing;

import io.pharos.client.message.ReceivedMessage;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/** The messages of a batch listener's call. Each has a trace of its own, of which only the last is current. Unmodifiable. */
public final class ObservedMessages extends AbstractList<ReceivedMessage> implements RandomAccess {
    private final List<ReceivedMessage> messages;
    private final List<Observer.Processing> processing;

    public ObservedMessages(List<ReceivedMessage> messages, List<Observer.Processing> processing) {
        this.messages = messages;
        this.processing = processing;
    }

    /** Runs an action in the trace of one message of a call, on the thread of that call. */
    public static void inTraceOf(List<ReceivedMessage> call, int index, Runnable action) {
        if (call instanceof ObservedMessages observed) {
            observed.processing.get(index).inScope(action);
        } else {
            action.run();
        }
    }

    @Override
    public ReceivedMessage get(int index) {
        return messages.get(index);
    }

    @Override
    public int size() {
        return messages.size();
    }
}
