package io.pharos.broker.replication.stream;

import io.pharos.broker.state.offset.ReplicatedOffsets;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.server.peer.Peers;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hands the offsets that consumers committed on a slave to the master, where they only ever move a group forward. */
public record OffsetForwarder(ReplicatedOffsets offsets, Peers peers) {
    private static final Logger LOG = LoggerFactory.getLogger(OffsetForwarder.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Blocks. The slave must have applied the master's recent records, which may hold an offset reset. */
    public void forwardTo(String master) {
        try {
            for (ReplicatedOffsets.LocalCommit commit : offsets.localCommits()) {
                for (Map.Entry<Integer, Long> queue : commit.offsets().entrySet()) {
                    forward(master, commit, queue.getKey(), queue.getValue());
                }
                offsets.forwarded(commit);
            }
        } catch (IOException | RequestFailed failure) {
            LOG.debug("offsets not forwarded yet master=[{}]", master, failure);
        }
    }

    private void forward(String master, ReplicatedOffsets.LocalCommit commit, int queueId, long offset)
            throws IOException {
        try {
            if (offset > mastersOffset(master, commit, queueId)) {
                peers.get(master, new UpdateConsumerOffset(commit.group(), commit.topic(), queueId, offset), TIMEOUT);
            }
        } catch (Peers.Refused refused) {
            if (refused.code() == ResponseCode.SYSTEM_BUSY || refused.code() == ResponseCode.GO_AWAY) {
                throw refused;
            }
            LOG.warn(
                    "the master refused an offset that was committed here group=[{}] topic=[{}] reason=[{}]",
                    Quoted.bounded(commit.group()),
                    Quoted.bounded(commit.topic()),
                    refused.getMessage());
        }
    }

    private long mastersOffset(String master, ReplicatedOffsets.LocalCommit commit, int queueId) throws IOException {
        try {
            Command response =
                    peers.get(master, new QueryConsumerOffset(commit.group(), commit.topic(), queueId, false), TIMEOUT);
            return QueryConsumerOffset.Answer.from(response.ext()).offset();
        } catch (Peers.Refused refused) {
            if (refused.code() == ResponseCode.QUERY_NOT_FOUND) {
                return -1;
            }
            throw refused;
        }
    }
}
