package io.pharos.broker.core.message;

import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.store.Appended;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The send stages of a broker, in their order. Stages are added before the first send. Thread-safe. */
public final class SendStages {
    private final Appender marked;
    private volatile Entry[] entries = {};
    private volatile List<String> properties = List.of();

    /** Stores messages of one queue atomically. */
    @FunctionalInterface
    public interface Appender {
        CompletableFuture<Appended> append(List<Message> messages, boolean wait);
    }

    private record Entry(SendStage stage, List<String> properties) {
        boolean concerns(SendMessage request, TopicConfig topic, String text) {
            return mentions(text, properties) || stage.concerns(request, topic);
        }

        boolean concerns(Send send, List<Message> messages) {
            for (Message message : messages) {
                if (mentions(message.properties(), properties)) {
                    return true;
                }
            }
            return stage.concerns(send.request(), send.topic());
        }
    }

    /** {@code marked} stores the messages in which a stage has set a mark for a state component. */
    public SendStages(Appender marked) {
        this.marked = marked;
    }

    public synchronized void add(SendStage stage) {
        entries = Stream.concat(Stream.of(entries), Stream.of(new Entry(stage, List.copyOf(stage.properties()))))
                .sorted(Comparator.comparing(entry -> entry.stage.position()))
                .toArray(Entry[]::new);
        properties = Stream.of(entries)
                .flatMap(entry -> entry.properties.stream())
                .distinct()
                .toList();
    }

    /** The prefixes of all property names that concern a stage. */
    public List<String> properties() {
        return properties;
    }

    /** Whether a request concerns a stage, whatever the properties of its messages. */
    public boolean concernAllOf(SendMessage request, TopicConfig topic) {
        for (Entry entry : entries) {
            if (entry.stage.concerns(request, topic)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a single message may concern a stage. Allocates nothing. */
    public boolean concern(SendMessage request, TopicConfig topic) {
        return mentions(request.properties(), properties) || concernAllOf(request, topic);
    }

    private static boolean mentions(String text, List<String> names) {
        for (int i = 0; i < names.size(); i++) {
            if (text.contains(names.get(i))) {
                return true;
            }
        }
        return false;
    }

    /** Whether a stage defers a message in the given way. */
    public boolean defer(SendStage.Deferral kind, String text, int sysFlag) {
        for (Entry entry : entries) {
            if (entry.stage.deferral(text, sysFlag) == kind) {
                return true;
            }
        }
        return false;
    }

    private boolean defer(String text, int sysFlag) {
        for (Entry entry : entries) {
            if (entry.stage.deferral(text, sysFlag) != SendStage.Deferral.NONE) {
                return true;
            }
        }
        return false;
    }

    public void checkBatch(SendMessage request, TopicConfig topic) {
        for (Entry entry : entries) {
            if (entry.concerns(request, topic, request.properties())) {
                entry.stage.checkBatch(request);
            }
        }
    }

    /** Passes a message through the stages that it concerns. {@code sent} has the properties that the producer sent. */
    public Message admit(Message message, String sent, SendMessage request, TopicConfig topic) {
        Message admitted = message;
        for (Entry entry : entries) {
            if (entry.concerns(request, topic, sent)) {
                // A batch with a deferred message is refused before its messages are admitted.
                admitted = entry.stage.admit(admitted, topic, !request.batch() && defer(sent, request.sysFlag()));
            }
        }
        return admitted;
    }

    /** Passes messages through the stages that they concern. {@code plain} stores those without a mark. */
    public CompletionStage<Reply> store(List<Message> messages, Send send, Appender plain) {
        return storeFrom(0, messages, send, plain);
    }

    private CompletionStage<Reply> storeFrom(int first, List<Message> messages, Send send, Appender plain) {
        Entry[] all = entries;
        for (int i = first; i < all.length; i++) {
            if (all[i].concerns(send, messages)) {
                int next = i + 1;
                return all[i].stage.store(messages, send, passed -> storeFrom(next, passed, send, plain));
            }
        }
        boolean hasMark = messages.stream().anyMatch(message -> message.preparedOffset() < 0);
        return send.respond((hasMark ? marked : plain).append(messages, send.waitsForStore()));
    }
}
