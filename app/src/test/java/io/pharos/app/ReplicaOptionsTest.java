package io.pharos.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The options and configuration files for replicas. The interop tests run the cluster. */
class ReplicaOptionsTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String line) {
        return Main.run(new PrintWriter(out, true), new PrintWriter(err, true), line.split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "standalone --replicas 2 | must be 1, 3 or 5",
                "standalone --node 1 | --node needs --replicas",
                "standalone --replicas 3 --node 4 | must be from 1 to that number",
                "standalone --replicas 3 --port 0 | needs a fixed --port",
                "standalone --replicas 3 --broker-port 65530 | 10 ports for each node",
                "broker elect b --dry-run | --dry-run needs --force",
                "broker elect b --replica 0 | --replica must be 1 or more",
                "broker elect b --controller nowhere | --controller must be HOST:PORT",
                "replica remove b 2 --controller nowhere | --controller must be HOST:PORT"
            })
    void invalidOptionsAreRejectedBeforeAnythingStarts(String line, String reason) {
        assertThat(run(line)).isNotZero();
        assertThat(err.toString()).contains(reason).hasLineCount(1);
    }

    @ParameterizedTest
    @CsvSource({
        "nameserver, three-nodes/nameserver.conf, enableControllerInNamesrv=true",
        "broker, three-nodes/broker.conf, enableControllerMode=true",
        "nameserver, three-nodes/nameserver.conf, peers=192.0.2.10:9876;192.0.2.11:9876;192.0.2.12:9876",
        "nameserver, three-nodes/nameserver.conf, brokerAllow=127.0.0.0/8;::1;192.0.2.0/28",
        "broker, three-nodes/broker.conf, brokerAllow=127.0.0.0/8;::1;192.0.2.0/28",
        "broker, master-slave/master.conf, brokerAllow=127.0.0.0/8;::1;192.0.2.10;192.0.2.11",
        "broker, master-slave/master.conf, brokerRole=SYNC_MASTER",
        "broker, master-slave/slave.conf, brokerRole=SLAVE"
    })
    void archiveConfigurationsAreAcceptedWithoutWarnings(String server, String file, String setting) {
        assertThat(run(server + " -p -c ../dist/src/archive/conf/" + file))
                .as("%s", err)
                .isZero();
        assertThat(err.toString()).isEmpty();
        assertThat(out.toString()).contains(setting);
    }
}
