package io.pharos.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the settings that result from a broker's options. */
class BrokerOptionsTest {
    @TempDir
    private Path directory;

    @Test
    void commitLogInsideTheStoreFollowsTheDataDirectory() throws IOException {
        String file = file("storePathRootDir=/store/a", "storePathCommitLog=/store/a/commitlog");

        assertThat(settings("-c", file)).contains("storePathRootDir=/store/a", "storePathCommitLog=/store/a/commitlog");
        assertThat(settings("-c", file, "--data", "/store/b"))
                .contains("storePathRootDir=/store/b", "storePathCommitLog=/store/b/commitlog");
        assertThat(settings("-c", file, "--set", "storePathRootDir=/store/b"))
                .contains("storePathRootDir=/store/b", "storePathCommitLog=/store/b/commitlog");
        assertThat(settings("-c", file, "--data", "/store/b", "--set", "storePathCommitLog=/fast/b"))
                .contains("storePathRootDir=/store/b", "storePathCommitLog=/fast/b");
    }

    @Test
    void aCommitLogElsewhereStaysWhereTheFileHasIt() throws IOException {
        assertThat(settings(
                        "-c", file("storePathRootDir=/store/a", "storePathCommitLog=/fast/a"), "--data", "/store/b"))
                .contains("storePathRootDir=/store/b", "storePathCommitLog=/fast/a");
        assertThat(settings("-c", file("storePathCommitLog=/fast/a"), "--data", "/store/b"))
                .contains("storePathRootDir=/store/b", "storePathCommitLog=/fast/a");
    }

    @Test
    void aFileWithoutARootMeansTheDefaultOne() throws IOException {
        String log =
                Path.of(System.getProperty("user.home"), "store", "commitlog").toString();

        assertThat(settings("-c", file("storePathCommitLog=" + log), "--data", "/store/b"))
                .contains("storePathRootDir=/store/b", "storePathCommitLog=/store/b/commitlog");
    }

    @Test
    void enableProxyServesGrpcOnThePortOfTheProxysFile() throws IOException {
        String proxy = Files.writeString(
                        directory.resolve("rmq-proxy.json"),
                        "{\"rocketMQClusterName\": \"DefaultCluster\", \"grpcServerPort\": 8091, \"useEndpointPortFromRequest\": true}")
                .toString();

        assertThat(settings("-c", file("brokerName=a"), "--enable-proxy"))
                .contains("grpcServerPort=8081", "grpcRouteMode=DIRECT");
        assertThat(settings("-c", file("grpcServerPort=9000"), "--enable-proxy"))
                .contains("grpcServerPort=9000");
        assertThat(settings("-c", file("brokerName=a"), "--enable-proxy", "-pc", proxy))
                .contains("grpcServerPort=8091", "grpcRouteMode=PROXY", "brokerName=a");
        assertThat(settings("--enable-proxy", "-pc", proxy, "--set", "grpcServerPort=9000"))
                .contains("grpcServerPort=9000");
        assertThat(settings("-pc", proxy)).contains("grpcServerPort=-1");
    }

    private String proxyFile(String members) throws IOException {
        return Files.writeString(directory.resolve("rmq-proxy.json"), "{" + members + "}")
                .toString();
    }

    @Test
    void proxysFileTurnsChecksOnAndNeverOff() throws IOException {
        String on = """
                "authenticationEnabled": true, "authorizationEnabled": "true",
                "authenticationMetadataProvider": "org.apache.rocketmq.proxy.auth.ProxyAuthenticationMetadataProvider\"""";

        assertThat(settings("-c", file("authenticationEnabled=false"), "--enable-proxy", "-pc", proxyFile(on)))
                .contains("authenticationEnabled=true", "authorizationEnabled=true");
        assertThat(settings("--enable-proxy", "-pc", proxyFile("\"enableACL\": true")))
                .contains("aclEnable=true");
        assertThat(settings(
                        "-c",
                        file("authenticationEnabled=true"),
                        "--enable-proxy",
                        "-pc",
                        proxyFile("\"authenticationEnabled\": false")))
                .contains("authenticationEnabled=true");
    }

    @Test
    void proxysFileNamesTheBrokersFileAndACertificate() throws IOException {
        String members = """
                "brokerConfigPath": "%s", "tlsTestModeEnable": false, "tlsCertPath": "/a.crt", "tlsKeyPath": "/a.key"
                """.formatted(file("aclEnable=true"));

        assertThat(settings("--enable-proxy", "-pc", proxyFile(members)))
                .contains("aclEnable=true", "tls.server.certPath=/a.crt", "tls.server.keyPath=/a.key");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --enable-proxy | "enableACL": "yes"                                               | true or false
            --enable-proxy | "enableACL": true, "enableACL": false                            | two values
            --enable-proxy | "authenticationEnable": true                                     | write authenticationEnabled
            --enable-proxy | "authenticationEnabled": true, "authenticationProvider": "a.Own" | loads no plug-ins
            -n=a:1         | "authenticationEnabled": true                                    | only with --enable-proxy
            """)
    void checkThatCannotApplyFailsTheStartup(String option, String members, String message) throws IOException {
        StringWriter err = new StringWriter();

        assertThat(Main.run(
                        new PrintWriter(new StringWriter()),
                        new PrintWriter(err, true),
                        "broker",
                        "-p",
                        option,
                        "-pc",
                        proxyFile(members)))
                .isNotZero();
        assertThat(err.toString()).contains(message);
    }

    @Test
    void emptyListOfNameServersIsRefused() {
        StringWriter err = new StringWriter();

        assertThat(Main.run(new PrintWriter(new StringWriter()), new PrintWriter(err, true), "broker", "-p", "-n", ""))
                .isOne();
        assertThat(err.toString()).contains("-n is empty");
    }

    private String file(String... lines) throws IOException {
        return Files.write(directory.resolve("broker.conf"), List.of(lines)).toString();
    }

    private static List<String> settings(String... options) {
        StringWriter out = new StringWriter();
        String[] arguments =
                Stream.concat(Stream.of("broker", "-p"), Stream.of(options)).toArray(String[]::new);
        assertThat(Main.run(new PrintWriter(out, true), new PrintWriter(new StringWriter(), true), arguments))
                .isZero();
        return out.toString().lines().toList();
    }
}
