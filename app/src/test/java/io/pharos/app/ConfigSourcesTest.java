package io.pharos.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.config.BrokerConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files and command lines that work with Apache RocketMQ. */
class ConfigSourcesTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            diskMaxUsedSpaceRatio=99            | diskMaxUsedSpaceRatio=95            | using 95
            fileReservedTime=48 # two days      | fileReservedTime=48                 | a line of its own
            cleanFileForciblyEnable=no          | cleanFileForciblyEnable=false       | using false
            maxMsgsNumBatch=many                | maxMsgsNumBatch=64                  | using the default, 64
            flushDiskType=SYNC_FLUSH # safe     | flushDiskType=SYNC_FLUSH            | a line of its own
            flushDiskType=sync_flush            | flushDiskType=SYNC_FLUSH            | using SYNC_FLUSH
            deleteWhen=05 # at night            | deleteWhen=05                       | a line of its own
            deleteWhen=05;24;                   | deleteWhen=05                       | [24]
            brokerClusterName=Orders  # checked | brokerClusterName=Orders  # checked | a line of its own
            """)
    void aFaultyValueGivesAWarningThatNamesItsKey(String line, String used, String warning) throws IOException {
        assertThat(run("broker", "-p", "-c", file(line, "UTF-8"))).isZero();

        assertThat(out.toString().lines()).contains(used);
        assertThat(err.toString()).contains("warning: key " + line.substring(0, line.indexOf('=')), warning);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "clientSigned=yes",
                "tls.server.mode=enforce",
                "aclEnable=yes",
                "authenticationEnabled=on",
                "authenticationEnable=true",
                "enableAcl=true",
                "operatorAlow=10.0.0.1",
                "tls.config.file=/no/such/tls.properties",
                "tls.server.keyPath=/server.key",
                "tls.server.authClient=true\ntls.server.need.client.auth=require",
                "enableCreateSysGroup=false",
                "rejectPullConsumerEnable=true",
                "listenPort=99999",
                "mirrorMaxLagSeconds=30s",
                "mirrorMaxLagSeconds=",
                "mirrorMaxLagSecond=30",
                "mirrorStandby=yes",
                "tieredBackup=yes",
                "tieredLocalBytes=100GB",
                "maxConnections=-1",
                "inSyncReplicas=two",
                "enableControllerMode=yes",
                "strictConfig=yes"
            })
    void safetySettingsAndPortsAreNeverGuessed(String line) throws IOException {
        assertThat(run("broker", "-p", "-c", file(line, "UTF-8"))).isEqualTo(ServerRun.FAILED);
        assertThat(err.toString()).contains(line.substring(0, line.indexOf('=')));
    }

    @ParameterizedTest
    @CsvSource({"broker,GBK", "nameserver,GBK", "broker,UTF-8", "broker,UTF-16LE", "nameserver,UTF-16BE"})
    void readsOtherEncodingsAndByteOrderMarks(String server, String charset) throws IOException {
        String text = (charset.equals("GBK") ? "" : "\uFEFF") + "listenPort=1234\r\n# 订单\r\n";

        assertThat(run(server, "-p", "-c", file(text, charset))).isZero();
        assertThat(out.toString().lines()).contains("listenPort=1234");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "maxMessageSize=8M",
                "autoCreateTopicEnable=yes",
                "diskMaxUsedSpaceRatio=99",
                "deleteWhen=05;24",
                "fileReserveTime=24",
                "regionId=\"east\"",
                "brokerClusterName=Orders # checked"
            })
    void strictModeRefusesWhatIsOtherwiseAWarning(String line) throws IOException {
        assertThat(run("broker", "-p", "-c", file(line, "UTF-8"))).isZero();
        err.getBuffer().setLength(0);

        assertThat(run("broker", "-p", "-c", file(line + "\nstrictConfig=true", "UTF-8")))
                .isEqualTo(ServerRun.FAILED);
        assertThat(err.toString()).contains(line.substring(0, line.indexOf('=')));
    }

    @Test
    void shippedFilesAreStrictAndValid() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("../dist/src/archive/conf"))) {
            assertThat(files.filter(Files::isRegularFile)).isNotEmpty().allSatisfy(file -> {
                out.getBuffer().setLength(0);
                String server = file.endsWith("nameserver.conf") ? "nameserver" : "broker";
                assertThat(run(server, "-p", "-c", file.toString()))
                        .as("%s", err)
                        .isZero();
                assertThat(out.toString().lines()).contains("strictConfig=true");
            });
        }
    }

    @Test
    void tlsFileCannotPretendToEnforceTls() throws IOException {
        Path tls = Files.writeString(directory.resolve("tls.properties"), "tls.server.mode=enforcing");
        String file = file("tls.config.file=" + tls, "UTF-8");

        assertThat(run("nameserver", "-p", "-c", file)).isEqualTo(ServerRun.FAILED);
        assertThat(err.toString()).contains("plaintext would be used");
        assertThat(run("nameserver", "-p", "-c", file, "--set", "tls.server.mode=enforcing"))
                .isZero();
        assertThat(run("nameserver", "-p", "-c", file("controllerRaftTls=yes", "UTF-8")))
                .isEqualTo(ServerRun.FAILED);
    }

    @Test
    void reportsAReplacedValueAndHidesAnUnknownSecret() throws IOException {
        String text = "operatorAllow=10.0.0.1\noperatorAllow=10.0.0.2\nsecretKey=hunter2\nenableAcl=false";

        assertThat(run("broker", "-p", "-c", file(text, "UTF-8"))).isZero();
        assertThat(err.toString()).contains("key [operatorAllow] has several values");
        assertThat(out.toString()).contains("operatorAllow=10.0.0.2").doesNotContain("hunter2");
    }

    @Test
    void ignoresTrailingSettingsWithAWarningButRejectsOtherWords() {
        assertThat(run("broker", "-m", "autoCreateTopicEnable=false")).isZero();
        assertThat(out.toString()).contains("autoCreateTopicEnable=true");
        assertThat(err.toString()).contains("argument autoCreateTopicEnable is ignored", "--set");

        assertThat(run("broker", "-p", "broker.conf")).isEqualTo(ServerRun.BAD_OPTION);
    }

    @Test
    void systemPropertiesApplyOrAreNamed() throws Exception {
        BrokerConfig config = BrokerConfig.reader()
                .systemProperties(Map.of("rocketmq.broker.diskSpaceWarningLevelRatio", "0.98", "rocketmq.other", "x"))
                .environment(Map.of("ROCKETMQ_ZONE", "east"))
                .file(Path.of(file("diskSpaceWarningLevelRatio=90", "UTF-8")))
                .build();

        assertThat(config.printed()).contains("diskSpaceWarningLevelRatio=98", "zoneName=east");
        assertThat(config.remarks()).contains("system property rocketmq.other has no effect");
    }

    @Test
    void standaloneSharesAccessKeysButNotPorts() throws Exception {
        StandaloneConfig configs = new StandaloneConfig(
                Path.of(file("brokerName=x\nlistenPort=1234\noperatorAllow=*\nnamesrvAddr=other:1", "UTF-8")),
                Map.of("bindAddress", "0.0.0.0", "brokerName", "y", "nameserver.orderMessageEnable", "true"),
                directory);

        BrokerConfig broker = configs.broker("127.0.0.1:9876");

        assertThat(configs.nameServer(broker).printed().lines())
                .contains("bindAddress=0.0.0.0", "operatorAllow=*", "listenPort=9876", "orderMessageEnable=true");
        assertThat(broker.printed().lines()).contains("brokerName=y", "listenPort=1234", "namesrvAddr=127.0.0.1:9876");
        assertThat(broker.remarks()).singleElement().asString().contains("namesrvAddr is ignored");
    }

    private String file(String text, String charset) throws IOException {
        return Files.writeString(directory.resolve("server.conf"), text, Charset.forName(charset))
                .toString();
    }

    private int run(String... arguments) {
        return Main.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
    }
}
