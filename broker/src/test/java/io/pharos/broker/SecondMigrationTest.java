package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.broker.GetBrokerConfig;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.ListUsers;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.group.PurgeTopic;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.ListQuotas;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.SetQuota;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A slave that crashes after it has copied Pharos's old records from an Apache RocketMQ master, and before its next snapshot. */
class SecondMigrationTest {
    private static final String SEGMENT = "commitlog/00000000000000000000";
    private static final String[] SMALL = {"maxHashSlotNum", "100", "maxIndexNum", "400"};

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void replaySkipsUsersSettingsQuotasAndRetentionOnlyInApachesLog(boolean isApache) throws Exception {
        try (GroupRig group = new GroupRig(directory, false)) {
            try (Broker slave = group.slave(1, SMALL)) {
                slave.features().feature(StorageFeature.class).state().setMasterIsApache(isApache);
            }
            writeOldState(group);
            Files.copy(
                    group.directory(0).resolve(SEGMENT),
                    group.directory(1).resolve(SEGMENT),
                    StandardCopyOption.REPLACE_EXISTING);
            Files.createFile(group.directory(1).resolve("abort"));

            Broker master = group.start(1, SMALL);
            assertThat(List.of(
                            shows(group, master, new ListUsers("", false), "revoked"),
                            shows(group, master, new GetBrokerConfig(), "fileReservedTime=777"),
                            shows(group, master, new ListQuotas(), "limited"),
                            group.bodies(master).isEmpty()))
                    .containsOnly(!isApache);
            group.rig.ask(master, user("later"));
            assertThat(shows(group, master, new ListUsers("", false), "later")).isTrue();
        }
    }

    private static void writeOldState(GroupRig group) throws Exception {
        try (Broker old = group.start(0, SMALL)) {
            group.sendUntilStored(old, "expired");
            for (Request change : List.of(
                    user("revoked"),
                    new UpdateBrokerConfig(StandardCharsets.UTF_8.encode("fileReservedTime=777")),
                    new SetQuota(new Quota(QuotaSubject.user("limited"), Map.of(Limit.MESSAGES_IN, 1L))),
                    new PurgeTopic("T", PurgeTopic.ALL, false, List.of()))) {
                Command response = group.rig.ask(old, change);
                assertThat(response.code()).as(response.remark()).isZero();
            }
        }
    }

    private static AddUser user(String name) {
        return new AddUser(new UserDetails(new UserInfo(name, "secret", false, true), List.of()));
    }

    private static boolean shows(GroupRig group, Broker broker, Request query, String text) throws Exception {
        return AccessRig.text(group.rig.ask(broker, query)).contains(text);
    }
}
