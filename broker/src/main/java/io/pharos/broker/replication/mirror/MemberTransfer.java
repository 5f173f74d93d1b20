package io.pharos.broker.replication.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.broker.client.session.MovingMembers;
import io.pharos.broker.replication.stream.ReplicaContext;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.mirror.GetGroupMembers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the members of consumer groups through a switch of regions. A standby is in no route, so it gets no heartbeats, and
 * as the new master it must learn the members from the former one. Thread-safe.
 */
record MemberTransfer(MovingMembers members) {
    private static final Logger LOG = LoggerFactory.getLogger(MemberTransfer.class);

    /** Sends are held meanwhile. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final Duration REFRESH_PERIOD = Duration.ofSeconds(2);

    /** Expects the members of the former master, and follows their departures there until all have arrived. Blocks. */
    void takeFrom(String address, ReplicaContext context) {
        try {
            fetch(address, context).thenAccept(members::expect).join();
            refreshLater(address, context);
        } catch (CompletionException failure) {
            LOG.warn(
                    "group members not copied, so consumers may repeat messages formerMaster=[{}] reason=[{}]",
                    address,
                    String.valueOf(failure.getCause()));
        }
    }

    private void refreshLater(String address, ReplicaContext context) {
        context.later(REFRESH_PERIOD, () -> {
            var unused = fetch(address, context).thenAccept(lines -> {
                if (members.retain(lines)) {
                    refreshLater(address, context);
                }
            });
        });
    }

    private static CompletableFuture<String> fetch(String address, ReplicaContext context) {
        return context.peers()
                .call(address, new GetGroupMembers(), TIMEOUT)
                .thenApply(MemberTransfer::decode)
                .toCompletableFuture();
    }

    private static String decode(Command response) {
        if (response.code() != ResponseCode.SUCCESS) {
            throw new RequestFailed(response.code(), String.valueOf(response.remark()));
        }
        return UTF_8.decode(response.body()).toString();
    }
}
