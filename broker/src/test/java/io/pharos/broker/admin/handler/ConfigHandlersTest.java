package io.pharos.broker.admin.handler;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.FileOps;
import io.pharos.broker.client.session.FakeConnection;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.LiveSettings;
import io.pharos.protocol.broker.GetBrokerConfig;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RequestDispatcher;
import io.pharos.remoting.RequestTable;
import io.pharos.server.config.ConfigStore;
import io.pharos.testkit.ManualClock;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigHandlersTest {
    private final ManualClock clock = new ManualClock();
    private final LogLimiter logLimiter = new LogLimiter(clock, "updates", Duration.ofSeconds(10), 20);
    private final List<LiveSettings> changes = new ArrayList<>();

    @TempDir
    private Path folder;

    private ConfigStore<LiveSettings> config;
    private RequestDispatcher dispatcher;

    @BeforeEach
    void start() throws Exception {
        config = BrokerConfig.reader()
                .flags(Map.of("storePathRootDir", folder.toString(), "brokerName", "a"))
                .build()
                .inForce(FileOps.system(), logLimiter);
        config.onChange(changes::add);
        RequestTable.Builder table = RequestTable.builder();
        new ConfigHandlers(config, config::update, () -> CompletableFuture.completedFuture(null))
                .enter(table, Runnable::run);
        dispatcher = new RequestDispatcher(table.build(), logLimiter);
    }

    @Test
    void configIsReturnedAsSortedLinesWithAChangingVersion() {
        Reply before = call(new GetBrokerConfig());
        update("maxMessageSize=1000");
        Reply after = call(new GetBrokerConfig());

        assertThat(before.ext().get("version")).isEqualTo("{\"counter\":0,\"stateVersion\":0,\"timestamp\":0}");
        assertThat(after.ext().get("version")).isEqualTo("{\"counter\":1,\"stateVersion\":0,\"timestamp\":0}");
        assertThat(text(before)).contains("brokerName=a\n", "listenPort=10911\n", "maxMessageSize=4194304\n");
        assertThat(text(after)).contains("maxMessageSize=1000\n");
        assertThat(text(after).lines()).isSorted();
    }

    @Test
    void writesAreStoppedAtTheSourceAndStayStoppedAfterARestart() throws Exception {
        Reply response = update("brokerPermission=4\n");

        assertThat(response.code()).isZero();
        assertThat(changes).extracting(LiveSettings::brokerPermission).containsExactly(4);
        start();
        assertThat(config.live().brokerPermission()).isEqualTo(4);
        assertThat(update("brokerPermission=6").code()).isZero();
        assertThat(changes).extracting(LiveSettings::brokerPermission).containsExactly(4, 6);
    }

    @Test
    void retentionFollowsUpdates() {
        update("fileReservedTime=5\ndeleteWhen=1;2");

        assertThat(config.live().retention().keep()).isEqualTo(Duration.ofHours(5));
        assertThat(config.live().retention().deleteHours()).containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void repeatedUpdateIsNoChange() {
        update("brokerPermission=4");
        update("brokerPermission=4");

        assertThat(changes).hasSize(1);
        assertThat(config.updates()).isEqualTo(1);
    }

    @Test
    void aFaultyEntryDoesNotAffectTheOthers() {
        Reply response = update("brokerPermission=4\ndeleteWhen=25\nunknown=1\nbrokerName=a");

        assertThat(response.code()).isEqualTo(1);
        assertThat(response.remark())
                .contains("applied only to [brokerPermission]", "key deleteWhen", "[unknown]")
                .doesNotContain("brokerName");
        assertThat(changes).extracting(LiveSettings::brokerPermission).containsExactly(4);
    }

    @Test
    void rejectsFaultyEntriesByName() {
        refused(
                "fileReservedTimes=1",
                1,
                "config update refused, nothing changed: unknown key [fileReservedTimes], did you mean fileReservedTime?");
        refused(
                "brokerPermission=9",
                1,
                "config update refused, nothing changed: key brokerPermission value [9]: it must be a whole number from"
                        + " 0 to 7");
        refused(
                "flushDiskType=SYNC_FLUSH",
                1,
                "config update refused, nothing changed: key flushDiskType cannot change at run time, set it in the file"
                        + " and restart");
        refused(
                "deleteWhen=25",
                1,
                "config update refused, nothing changed: key deleteWhen: [25] is not an hour;"
                        + " write hours from 00 to 23 with ; between them, e.g. 04 or 04;16");
        refused("brokerConfigPath=/x", 16, "Can not update config in black list. Keys: brokerConfigPath");
        refused("storePathRootDir=/x", 16, "Can not update config in black list. Keys: storePathRootDir");
    }

    private void refused(String text, int code, String remark) {
        Reply response = update(text);
        assertThat(response.remark()).isEqualTo(remark);
        assertThat(response.code()).isEqualTo(code);
        assertThat(changes).isEmpty();
    }

    private Reply update(String text) {
        return call(new UpdateBrokerConfig(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8))));
    }

    private Reply call(Request request) {
        Command command = Command.request(request.spec().code(), 1, request.toExt(), request.body());
        return dispatcher
                .dispatch(new FakeConnection(1, clock), command)
                .toCompletableFuture()
                .join();
    }

    private static String text(Reply response) {
        return StandardCharsets.UTF_8.decode(response.body().duplicate()).toString();
    }
}
