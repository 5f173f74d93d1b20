package io.pharos.broker.mirror.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.broker.client.Away;
import io.pharos.broker.client.Clients;
import io.pharos.broker.client.internal.MemberLines;
import io.pharos.broker.replication.internal.ReplicaContext;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.mirror.GetGroupMembers;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the members of consumer groups through a switch of regions. A standby is in no route, so it gets no heartbeats, and
 * as the new master it must learn the members from the former one. Thread-safe.
 */
public record MemberTransfer(Clients clients) {
    private static final Logger LOG = LoggerFactory.getLogger(MemberTransfer.class);

    /** Sends are held meanwhile. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final Duration REFRESH_PERIOD = Duration.ofSeconds(2);

    /** The response to {@link GetGroupMembers}. Members beyond the size limit are left out, and rebalance as new ones. */
    public byte[] export() {
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        for (Away member : clients.members(Map.of())) {
            byte[] line = (MemberLines.encode(member) + "\n").getBytes(UTF_8);
            if (lines.size() + line.length > MemberLines.MAX_BYTES) {
                break;
            }
            lines.writeBytes(line);
        }
        return lines.toByteArray();
    }

    /** Expects the members of the former master, and follows their departures there until all have arrived. Blocks. */
    public void takeFrom(String address, ReplicaContext context) {
        try {
            clients.movingMembers().expect(fetch(address, context).join());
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
            var unused = fetch(address, context).thenAccept(members -> {
                if (clients.movingMembers().retain(members)) {
                    refreshLater(address, context);
                }
            });
        });
    }

    private static CompletableFuture<List<Away>> fetch(String address, ReplicaContext context) {
        return context.peers()
                .call(address, new GetGroupMembers(), TIMEOUT)
                .thenApply(MemberTransfer::decode)
                .toCompletableFuture();
    }

    private static List<Away> decode(Command response) {
        if (response.code() != ResponseCode.SUCCESS) {
            throw new RequestFailed(response.code(), String.valueOf(response.remark()));
        }
        return UTF_8.decode(response.body())
                .toString()
                .lines()
                .flatMap(line -> MemberLines.decode(line).stream())
                .toList();
    }
}
