package io.pharos.interop.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.app.InProcessCommand;
import io.pharos.interop.peer.ApplicationHost;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.Release;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The tools and the client of Apache RocketMQ 5.5.1. */
@Tag(Tags.INTEGRATION)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LatestReleaseTest {
    private final Lab lab = new Lab(getClass());
    private final NameServer nameServer = lab.nameServer(NameServer.Kind.PHAROS);
    private final ApplicationHost operator;

    LatestReleaseTest() throws IOException {
        Broker broker = lab.broker(BrokerSpec.master("a", nameServer.address()).as(Broker.Kind.PHAROS));
        operator = ApplicationHost.operator(lab, nameServer.address());
        broker.awaitRegistered(nameServer);
    }

    @AfterAll
    void close() {
        lab.close();
    }

    private InProcessCommand pharos(String line) {
        return InProcessCommand.run((line + " --timeout 60s -n " + nameServer.address()).split(" ", -1));
    }

    @Test
    void listsOfTopicsAndGroupsAreDeleted() {
        MqAdmin admin = lab.mqAdmin(Release.V5_5_1);
        for (String name : List.of("first", "second", "kept")) {
            admin.topic(nameServer.address(), name, 1);
            admin.mustSucceed(nameServer.address(), "updateSubGroup", "-c", "lab", "-g", name);
        }

        operator.run("deleteLists", "first", "second");

        assertThat(pharos("topic list").output()).contains("kept").doesNotContain("first", "second");
        assertThat(pharos("group list").output()).contains("kept").doesNotContain("first", "second");
    }

    @Test
    void groupCannotForgetATopicWhoseQueuesAConsumerHasAssignedItself() throws IOException {
        List<List<String>> deliveries = new CopyOnWriteArrayList<>();
        ApplicationHost application =
                ApplicationHost.remoting(lab, Release.V5_5_1, nameServer.address(), deliveries::add);
        operator.run("updateTopic", "rows", 1);
        operator.run("updateTopic", "former", 1);
        operator.run("createGroup", "rows", "LITE_ASSIGNED");
        operator.run("send", "rows", "a", 0, "0 GOOD");
        assertThat(pharos("group reset rows --topic former --to earliest --yes").exitCode())
                .isZero();
        application.run("start", "rows", 0, "LITE_ASSIGNED", "FIRST", 1);
        await().until(() ->
                !deliveries.isEmpty() && pharos("group describe rows").output().contains("rows-0-"));
        await().until(() -> operator.run("offsets", "rows").equals("a/0/0"));

        assertThat(pharos("group forget rows --topic rows --yes").output()).contains("still consumes topic");
        assertThat(pharos("group forget rows --topic former --yes").exitCode()).isZero();

        application.run("stop", "rows", 0);
        await().until(() -> pharos("group forget rows --topic rows --yes").exitCode() == 0);
    }
}
