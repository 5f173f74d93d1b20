package io.pharos.broker;

import static io.pharos.broker.core.request.RequestDescriptor.operator;
import static io.pharos.broker.core.request.RequestDescriptor.query;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.message.SendChecks;
import io.pharos.broker.core.message.SendStage;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.settings.LiveConfig;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.StateWriter;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.state.topic.Parking;
import io.pharos.broker.state.topic.TopicAttribute;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import io.pharos.server.config.ConfigKey;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The example of design/features.md: one note that operators set, and that all replicas of a group share. Each message
 * to a topic with the attribute {@code note.stamp=true} gets it as a property.
 */
final class NoteFeature implements Feature, StateComponent, SendStage {
    static final String PROPERTY = "NOTE";

    private static final ConfigKey<Long> MAX_LENGTH =
            ConfigKey.number("maxNoteLength", 100, 0, 1_000, ConfigKey.Use.LIVE, "Characters that a note may have.");
    private static final TopicAttribute STAMP =
            new TopicAttribute("note.stamp", Set.of("true", "false")::contains, "true or false");

    private final LiveConfig config;
    private final StateWriter log;
    private final MemoryAccount memory;
    private volatile String note = "";

    NoteFeature(FeatureContext context, StorageFeature storage) {
        config = context.config();
        log = storage.state();
        memory = context.memory()
                .open("note", MemoryBudget.Kind.STORED, Character.BYTES)
                .countBy(() -> note.length());
    }

    @Override
    public void contribute(Contributions broker) {
        broker.keys(MAX_LENGTH);
        broker.extend(TopicAttribute.class, STAMP);
        broker.sendStage(this);
        broker.state(this);
        broker.requests(operator(SetNote.SPEC, Action.UPDATE), query(GetNote.SPEC))
                .onEventLoop(SetNote.SPEC, this::set)
                .onEventLoop(GetNote.SPEC, Handler.answering((request, exchange) -> Reply.ok(note.getBytes(UTF_8))));
        broker.metrics(metrics -> metrics.gauge("pharos_note_length", "Characters in the note.", () -> note.length()));
    }

    /** Responds once the replicas have the record and this broker has applied it. */
    private CompletionStage<Reply> set(SetNote request, Exchange exchange) {
        int length = request.text().length();
        if (length > config.get().get(MAX_LENGTH)) {
            throw new RequestFailed(ResponseCode.INVALID_PARAMETER, "the note is too long; raise " + MAX_LENGTH.name());
        }
        memory.require((long) length - note.length(), ResponseCode.SYSTEM_ERROR, "the note was not set");
        return log.commit(this, request.text().getBytes(UTF_8)).thenApply(appended -> Reply.OK);
    }

    @Override
    public List<String> properties() {
        return List.of(PROPERTY);
    }

    @Override
    public boolean concerns(SendMessage request, TopicConfig topic) {
        return "true".equals(STAMP.of(topic));
    }

    @Override
    public Message admit(Message message, TopicConfig topic, boolean isDeferred) {
        Map<String, String> properties = MessageProperties.parse(message.properties());
        if (properties.containsKey(PROPERTY)) {
            throw SendChecks.illegal("only the broker sets the property " + PROPERTY);
        }
        if (!"true".equals(STAMP.of(topic))) {
            return message;
        }
        properties.put(PROPERTY, note);
        return Parking.copy(
                message, message.topic(), message.queueId(), message.sysFlag(), message.preparedOffset(), properties);
    }

    @Override
    public String name() {
        return "note";
    }

    @Override
    public WayBack wayBack() {
        return WayBack.ends("The note", "No message gets it.");
    }

    @Override
    public void apply(ByteBuffer change, long offset) {
        note = UTF_8.decode(change).toString();
    }

    @Override
    public Snapshot snapshot() {
        String captured = note;
        return () -> captured.getBytes(UTF_8);
    }

    @Override
    public void restore(byte[] snapshot) {
        note = snapshot == null ? "" : new String(snapshot, UTF_8);
    }

    record SetNote(String text) implements Request {
        static final RequestSpec<SetNote> SPEC = new RequestSpec<>(
                31_900, "SET_NOTE", command -> new SetNote(new FieldReader("SET_NOTE", command.ext()).text("text")));

        @Override
        public RequestSpec<SetNote> spec() {
            return SPEC;
        }

        @Override
        public ExtFields toExt() {
            return ExtFields.of("text", text);
        }
    }

    record GetNote() implements Request {
        static final RequestSpec<GetNote> SPEC = new RequestSpec<>(31_901, "GET_NOTE", command -> new GetNote());

        @Override
        public RequestSpec<GetNote> spec() {
            return SPEC;
        }
    }
}
