package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.broker.request.internal.Action;
import io.pharos.broker.request.internal.Resource;
import io.pharos.broker.request.internal.Stage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.Handler;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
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

    @Test
    void handlerWithoutADescriptorFailsTheStartup() {
        group.rig.features.add(storage -> broker -> broker.requests()
                .onEventLoop(NoteFeature.GetNote.SPEC, Handler.answering((request, exchange) -> Reply.OK)));

        assertThatThrownBy(() -> group.start(1)).hasMessageContaining("requests without a descriptor: [31901]");
    }

    @Test
    void stagesRunInTheirOrderAlsoForARelayedRequest() throws Exception {
        List<String> steps = new CopyOnWriteArrayList<>();
        group.rig.features.add(storage -> broker -> {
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
