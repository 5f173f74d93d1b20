package io.pharos.broker;

import static io.pharos.broker.request.internal.RequestDescriptor.operator;
import static io.pharos.broker.request.internal.RequestDescriptor.query;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.broker.feature.internal.Contributions;
import io.pharos.broker.feature.internal.Feature;
import io.pharos.broker.request.internal.Action;
import io.pharos.broker.state.internal.StateComponent;
import io.pharos.broker.state.internal.StateWriter;
import io.pharos.broker.storage.internal.feature.StorageFeature;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;

/** The example of CONTRIBUTING.md: one note that operators set, and that all replicas of a group share. */
final class NoteFeature implements Feature, StateComponent {
    private final StateWriter log;
    private volatile String note = "";

    NoteFeature(StorageFeature storage) {
        log = storage.state();
    }

    @Override
    public void contribute(Contributions broker) {
        broker.state(this);
        broker.requests(operator(SetNote.SPEC, Action.UPDATE), query(GetNote.SPEC))
                .onEventLoop(SetNote.SPEC, this::set)
                .onEventLoop(GetNote.SPEC, Handler.answering((request, exchange) -> Reply.ok(note.getBytes(UTF_8))));
        broker.metrics(metrics -> metrics.gauge("pharos_note_length", "Characters in the note.", () -> note.length()));
    }

    /** Responds once the replicas have the record and this broker has applied it. */
    private CompletionStage<Reply> set(SetNote request, Exchange exchange) {
        return log.commit(this, request.text().getBytes(UTF_8)).thenApply(appended -> Reply.OK);
    }

    @Override
    public String name() {
        return "note";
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
