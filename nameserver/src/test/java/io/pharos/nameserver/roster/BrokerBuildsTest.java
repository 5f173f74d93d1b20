package io.pharos.nameserver.roster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Language;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.roster.StoreClaim;
import io.pharos.protocol.internal.roster.StoreRuns;
import io.pharos.protocol.route.KvTable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BrokerBuildsTest {
    private static final Build RELEASE_1_4 = new Build("1.4.0", 7);
    private static final Build RELEASE_1_5 = new Build("1.5.0", 8);
    private static final String FIRST_RUN = "00000001";
    private static final String SECOND_RUN = "00000002";

    private final List<String> queried = new ArrayList<>();
    private CompletableFuture<Command> response = runtimeInfo(0, RELEASE_1_4);
    private final BrokerBuilds builds = new BrokerBuilds((address, request, timeout) -> {
        queried.add(address);
        return response;
    });

    private static CompletableFuture<Command> runtimeInfo(int code, Build build) {
        NavigableMap<String, String> table = new TreeMap<>();
        build.addTo(ExtFields.EMPTY).forEach(table::put);
        ByteBuffer body = ByteBuffer.wrap(new KvTable(table).encode());
        return CompletableFuture.completedFuture(
                new Command(code, Language.JAVA, Command.VERSION, 7, 1, null, ExtFields.EMPTY, body));
    }

    private static ExtFields claim(String run) {
        return StoreClaim.of("1".repeat(16))
                .with(StoreRuns.NONE.started(run, false))
                .toExt();
    }

    private Optional<String> register(ExtFields fields, long connectionId) {
        return builds.refusalOf("a:1", fields, connectionId).join();
    }

    @Test
    void oldBrokerIsQueriedOnceForEachConnectionAndAcceptedAfterItsUpgrade() {
        assertThat(register(claim(FIRST_RUN), 1)).hasValue(Build.refusalOf("broker a:1"));
        assertThat(register(claim(FIRST_RUN), 1)).isPresent();
        assertThat(queried).hasSize(1);

        response = runtimeInfo(0, RELEASE_1_5);
        assertThat(register(claim(FIRST_RUN), 2)).isEmpty();
    }

    @Test
    void acceptedBrokerIsQueriedAgainOnlyAfterItsRestart() {
        response = runtimeInfo(0, RELEASE_1_5);
        assertThat(register(claim(FIRST_RUN), 1)).isEmpty();

        response = runtimeInfo(0, RELEASE_1_4);
        assertThat(register(claim(FIRST_RUN), 2)).isEmpty();
        assertThat(register(claim(SECOND_RUN), 3)).isPresent();
    }

    @Test
    void apacheBrokerAndOneThatNamesItsBuildAreNotQueried() {
        assertThat(register(ExtFields.EMPTY, 1)).isEmpty();
        assertThat(register(Build.CURRENT.addTo(claim(FIRST_RUN)), 2)).isEmpty();
        assertThat(queried).isEmpty();
    }

    @Test
    void brokerThatIsUnreachableOrDeniesTheQueryIsAccepted() {
        response = CompletableFuture.failedFuture(new IOException("no connection"));
        assertThat(register(claim(FIRST_RUN), 1)).isEmpty();

        response = runtimeInfo(ResponseCode.NO_PERMISSION, RELEASE_1_4);
        assertThat(register(claim(SECOND_RUN), 2)).isEmpty();
    }
}
