package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.Resource;
import io.pharos.broker.core.request.Stage;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Handler;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A feature plugs into a broker by one entry in its list. */
class FeatureTest {
    @TempDir
    private Path folder;

    private GroupRig group;

    @BeforeEach
    void start() throws Exception {
        group = new GroupRig(folder, true);
    }

    @AfterEach
    void stop() {
        group.close();
    }

    private List<Broker> twoReplicas() throws Exception {
        Broker master = group.start(1);
        await().until(() -> group.info(master).get("pharosRole").equals("master"));
        Broker slave = group.start(2);
        group.awaitCaughtUp(master, slave);
        await().until(() -> group.problem(master).isEmpty());
        return List.of(master, slave);
    }

    private String note(Broker broker) throws Exception {
        return StandardCharsets.UTF_8
                .decode(group.rig.ask(broker, new NoteFeature.GetNote()).body())
                .toString();
    }

    @Test
    void itsStateReachesSlavesAndOutlivesAFailoverAndRestarts() throws Exception {
        group.rig.features.add(NoteFeature::new);
        List<Broker> replicas = twoReplicas();

        assertThat(group.rig
                        .ask(replicas.get(0), new NoteFeature.SetNote("first"))
                        .code())
                .isZero();
        assertThat(group.rig
                        .ask(replicas.get(1), new NoteFeature.SetNote("on a slave"))
                        .code())
                .isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);

        Broker empty = group.start(3);
        await().until(() -> note(empty).equals("first") && group.problem(empty).isEmpty());
        assertThat(GroupRig.page(empty, "/metrics")).containsPattern("pharos_note_length.* 5.0");
        group.elect(2, false);
        await().until(() -> group.rig
                        .ask(replicas.get(1), new NoteFeature.SetNote("second"))
                        .code()
                == 0);
        replicas.get(0).close();
        Broker restarted = group.start(1);
        await().until(() -> note(restarted).equals("second"));
    }

    private Command setNote(Broker broker, String text) throws Exception {
        return group.rig.ask(broker, new NoteFeature.SetNote(text));
    }

    private Command createTopic(Broker broker, String name, String stamp) throws Exception {
        TopicConfig topic = new TopicConfig(name, 1, 1, 6, 0, false, "SINGLE_TAG", Map.of("+note.stamp", stamp));
        return group.rig.ask(broker, new CreateTopic(topic, "TBW102", null));
    }

    /** Sends one message, by itself or as a batch. */
    private Command send(Broker broker, String topic, Map<String, String> properties, boolean asBatch)
            throws Exception {
        String text = MessageProperties.format(properties);
        if (!asBatch) {
            return group.rig.send(broker, topic, "b", text);
        }
        byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
        ByteBuffer body = ByteBuffer.allocate(23 + encoded.length);
        body.putInt(body.capacity()).putInt(0).putInt(0).putInt(0).putInt(1).put((byte) 'b');
        body.putShort((short) encoded.length).put(encoded).flip();
        return group.rig.ask(
                broker,
                new SendMessage(
                        SendMessage.Form.BATCH,
                        "producers",
                        topic,
                        "TBW102",
                        4,
                        0,
                        0,
                        1,
                        0,
                        "",
                        0,
                        false,
                        null,
                        true,
                        body));
    }

    private String storedNote(Broker broker, Command response) {
        assertThat(response.code()).as(response.remark()).isZero();
        MessageRecord record = broker.features()
                .feature(StorageFeature.class)
                .store()
                .recordAt(MessageId.parse(response.ext().get("msgId")).physicalOffset())
                .orElseThrow();
        return MessageProperties.get(record.properties(), NoteFeature.PROPERTY);
    }

    @Test
    void itsSendStageAndTopicAttributeApplyToSingleAndBatchedMessages() throws Exception {
        group.rig.features.add(NoteFeature::new);
        Broker broker = group.rig.broker(folder.resolve("single"));
        assertThat(setNote(broker, "hello").code()).isZero();
        assertThat(createTopic(broker, "Stamped", "true").code()).isZero();
        assertThat(createTopic(broker, "Plain", "false").code()).isZero();
        assertThat(createTopic(broker, "Other", "yes").remark()).contains("cannot be [yes]; use true or false");

        for (boolean asBatch : List.of(false, true)) {
            assertThat(storedNote(broker, send(broker, "Stamped", Map.of("UNIQ_KEY", "k"), asBatch)))
                    .isEqualTo("hello");
            assertThat(storedNote(broker, send(broker, "Plain", Map.of("UNIQ_KEY", "k"), asBatch)))
                    .isNull();
            assertThat(send(broker, "Plain", Map.of("UNIQ_KEY", "k", NoteFeature.PROPERTY, "own"), asBatch)
                            .remark())
                    .contains("only the broker sets the property NOTE");
        }
    }

    @Test
    void itsKeyIsReadAtStartupAndKeepsAnUpdateAcrossARestart() throws Exception {
        group.rig.features.add(NoteFeature::new);
        Path directory = folder.resolve("single");
        Broker broker = group.rig.broker(directory, "maxNoteLength", "3");
        assertThat(setNote(broker, "four").remark()).contains("raise maxNoteLength");

        assertThat(group.rig
                        .ask(broker, new UpdateBrokerConfig(StandardCharsets.UTF_8.encode("maxNoteLength=4")))
                        .code())
                .isZero();
        assertThat(setNote(broker, "four").code()).isZero();
        broker.close();

        Broker restarted = group.rig.broker(directory, "maxNoteLength", "3");
        assertThat(setNote(restarted, "five").code()).isZero();
        assertThat(setNote(restarted, "seven").remark()).contains("raise maxNoteLength");
    }

    @Test
    void invalidValueOfItsKeyFailsTheStartup() {
        group.rig.features.add(NoteFeature::new);

        assertThatThrownBy(() -> group.start(1, "maxNoteLength", "many")).hasMessageContaining("maxNoteLength=[many]");
    }

    @Test
    void extensionWithoutAnExtensionPointFailsTheStartup() {
        group.rig.features.add((context, storage) -> broker -> broker.extend(Runnable.class, () -> {}));

        assertThatThrownBy(() -> group.start(1)).hasMessage("no earlier feature accepts extensions of Runnable");
    }

    @Test
    void handlerWithoutADescriptorFailsTheStartup() {
        group.rig.features.add((context, storage) -> broker -> broker.requests()
                .onEventLoop(NoteFeature.GetNote.SPEC, Handler.answering((request, exchange) -> Reply.OK)));

        assertThatThrownBy(() -> group.start(1)).hasMessageContaining("requests without a descriptor: [31901]");
    }

    @Test
    void stagesRunInTheirOrderAlsoForARelayedRequest() throws Exception {
        List<String> steps = new CopyOnWriteArrayList<>();
        group.rig.features.add((context, storage) -> broker -> {
            for (Stage stage : List.of(Stage.QUOTA, Stage.AUTHORIZE)) {
                broker.stage(
                        stage,
                        descriptor -> descriptor.action() != Action.PUB
                                ? null
                                : (request, exchange, next) -> {
                                    Resource resource =
                                            descriptor.resourcesOf(request).get(0);
                                    steps.add((storage.role().isMaster() ? "master " : "slave ") + stage + " "
                                            + resource.name());
                                    if (resource.name().equals("Secret")) {
                                        throw new RequestFailed(ResponseCode.NO_PERMISSION, "denied");
                                    }
                                    return next.get();
                                });
            }
        });
        Broker slave = twoReplicas().get(1);

        assertThat(group.send(slave, "allowed").code()).isZero();
        assertThat(group.rig.send(slave, "Secret", "denied", "").code()).isEqualTo(ResponseCode.NO_PERMISSION);

        assertThat(steps)
                .containsExactly(
                        "slave AUTHORIZE T",
                        "slave QUOTA T",
                        "master AUTHORIZE T",
                        "master QUOTA T",
                        "slave AUTHORIZE Secret");
    }
}
