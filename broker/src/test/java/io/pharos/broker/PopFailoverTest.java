package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.message.Records;
import io.pharos.suite.internal.Tags;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pop across a change of master. */
@Tag(Tags.INTEGRATION)
class PopFailoverTest {
    private static final String[] SETTINGS = {"minInSyncReplicas", "1"};

    @TempDir
    Path directory;

    private GroupRig group;

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void aPromotedSlaveKnowsTheReceiptsOfItsSnapshotAndItsLog() throws Exception {
        group = new GroupRig(directory, true);
        Broker first = group.start(1, SETTINGS);
        group.sendUntilStored(first, "in the snapshot");
        AckMessage early = pop(first).get("in the snapshot");
        Broker second = group.start(2, SETTINGS);
        group.awaitSlaves(first, 1);
        for (String body : List.of("acknowledged", "held", "abandoned")) {
            group.sendUntilStored(first, body);
        }
        Map<String, AckMessage> late = pop(first);
        ok(first, late.get("acknowledged"));

        group.elect(2, false);
        group.awaitServing(second);

        assertThat(pop(second)).isEmpty();
        ok(second, new ChangeInvisibleTime(early, 60_000, false));
        ok(second, early);
        // The former master relays it.
        ok(first, late.get("held"));
        group.setClockAhead(Duration.ofHours(2));
        assertThat(pop(second)).containsOnlyKeys("abandoned");
    }

    private Map<String, AckMessage> pop(Broker broker) throws Exception {
        Command response =
                group.rig.ask(broker, new PopMessage("g", "T", -1, 32, 3_600_000, 0, 0, true, null, null, false, null));
        assertThat(response.code()).as(response.remark()).isIn(0, PopCodes.POLLING_TIMEOUT);
        PopMessage.Answer answer = PopMessage.Answer.from(response.ext());
        return Records.of(response.body()).stream()
                .collect(Collectors.toMap(
                        record -> StandardCharsets.UTF_8.decode(record.body()).toString(),
                        record -> AckMessage.of("g", "T", answer.receipt(record, "b"))));
    }

    private void ok(Broker broker, Request request) throws Exception {
        Command response = group.rig.ask(broker, request);
        assertThat(response.code()).as(response.remark()).isZero();
    }
}
