package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store that has required authentication keeps requiring it. */
class RequiredProtectionTest {
    private static final String[] OPEN = {"authenticationEnabled", "false", "authorizationEnabled", "false"};

    @TempDir
    private Path directory;

    private AccessRig rig;

    @BeforeEach
    void start() throws Exception {
        rig = new AccessRig(directory, false);
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private static String[] open(String... more) {
        return Stream.concat(Stream.of(OPEN), Stream.of(more)).toArray(String[]::new);
    }

    private void awaitRecord(Broker broker, String protection) {
        await().untilAsserted(() -> assertThat(rig.info(broker)).containsEntry("pharosRequiredProtection", protection));
    }

    private void assertStartupFails(String... settings) {
        assertThatThrownBy(() -> rig.start(0, settings))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("authorizationEnabled=true", "allowWeakerAccess=true");
    }

    @Test
    void weakerSettingsFailTheStartupUntilTheOperatorAllowsThem() throws Exception {
        Broker secured = rig.start(0);
        rig.addTeam(secured, "shop");
        awaitRecord(secured, "AUTHORIZATION");
        secured.close();

        assertStartupFails(OPEN);
        assertStartupFails("authorizationEnabled", "false");

        Broker allowed = rig.start(0, open("allowWeakerAccess", "true"));
        awaitRecord(allowed, "NONE");
        allowed.close();
        rig.ok(rig.start(0, OPEN), null, AccessRig.send("shop", "anonymous"));
    }

    @Test
    void reportOnlyModeRecordsNothing() throws Exception {
        Broker reporting = rig.start(0, "accessReportOnly", "true");
        // The same job stores the first user, after the protection.
        await().untilAsserted(() -> assertThat(rig.info(reporting)).containsEntry("pharosGroupFeatureLevel", "2"));
        reporting.close();

        assertThat(rig.info(rig.start(0, OPEN))).containsEntry("pharosRequiredProtection", "NONE");
    }

    @Test
    void weakerSlaveServesNoClientOnceItHasTheRecord() throws Exception {
        Broker master = rig.start(1);
        rig.addTeam(master, "shop");
        rig.ok(master, "shop", AccessRig.send("shop", "confidential"));
        awaitRecord(master, "AUTHORIZATION");

        Broker slave = rig.start(2, open("brokerRole", "SLAVE", "brokerId", "2", "slaveReadEnable", "true"));
        awaitRecord(slave, "AUTHORIZATION");

        Command pull = rig.ask(slave, null, AccessRig.pull("shop", "shop", 0, 0));
        assertThat(pull.code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
        assertThat(pull.remark()).contains("settings are weaker");
        assertThat(GroupRig.page(slave, "/readyz")).contains("settings are weaker");
    }

    /** Never regenerate the archive. */
    @Test
    void storedRecordStillHolds() throws Exception {
        StoredFormatsTest.unzip("/formats/protection-stopped.zip", directory);

        assertStartupFails(OPEN);
        rig.ok(rig.start(0), "shop", AccessRig.send("shop", "signed"));
    }
}
