package io.pharos.controller;

import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.ControllerList;
import io.pharos.protocol.internal.replication.Wire;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/** This controller's Ratis server. Thread-safe. */
final class RaftNode implements AutoCloseable {
    private static final int MIN_ELECTION_MILLIS = 500;
    private static final int MAX_ELECTION_MILLIS = 1_000;
    private static final int SNAPSHOT_ENTRIES = 1_000;
    private static final int PROPOSAL_SECONDS = 5;

    private final CurrentControllers membership;
    private final RaftGroupId groupId;
    private final RatisStateMachine machine;

    /**
     * Ratis's gRPC logs a stack trace for each connection that is not HTTP/2. The reference keeps the logger's level.
     */
    private final Logger transportLog = Logger.getLogger("org.apache.ratis.thirdparty.io.grpc.netty");

    private final RaftServer server;
    private final RaftServer.Division division;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();

    /** How a node starts. */
    enum Start {
        /** With an empty directory, together with all other voters. */
        FOUND,
        /** With an empty directory and without a vote, until the leader adds it. */
        JOIN,
        RECOVER
    }

    RaftNode(
            CurrentControllers membership,
            Start how,
            Path directory,
            String bindAddress,
            RatisStateMachine machine,
            PeerFilter filter,
            @Nullable GrpcTlsConfig tls)
            throws IOException {
        this.membership = membership;
        Voters voters = membership.voters();
        this.machine = machine;
        groupId = groupIdOf(voters);
        transportLog.setLevel(Level.SEVERE);
        // Ratis would end the process, and with it the name server.
        ExitUtils.disableSystemExit();
        Parameters parameters = new Parameters();
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, (builder, types) -> builder.intercept(filter));
        if (tls != null) {
            GrpcConfigKeys.TLS.setConf(parameters, tls);
        }
        // A recovered node has its group in its log. Without one, it must not count itself among voters.
        List<RaftPeer> peers = how == Start.JOIN
                ? List.of()
                : voters.addresses().keySet().stream().map(this::peer).toList();
        server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(voters.self()))
                .setGroup(RaftGroup.valueOf(groupId, peers))
                .setOption(how == Start.RECOVER ? RaftStorage.StartupOption.RECOVER : RaftStorage.StartupOption.FORMAT)
                .setStateMachine(machine)
                .setProperties(properties(voters, directory, bindAddress))
                .setParameters(parameters)
                .build();
        try {
            server.start();
            division = server.getDivision(groupId);
        } catch (IOException | RuntimeException failure) {
            server.close();
            throw failure;
        }
    }

    private static RaftGroupId groupIdOf(Voters voters) {
        return RaftGroupId.valueOf(UUID.nameUUIDFromBytes(voters.group().getBytes(StandardCharsets.UTF_8)));
    }

    /** Whether a directory holds this voter's term and vote. */
    static boolean hasState(Voters voters, Path directory) {
        return Files.exists(
                directory.resolve(groupIdOf(voters).getUuid().toString()).resolve("current/raft-meta"));
    }

    private static RaftProperties properties(Voters voters, Path directory, String bindAddress) {
        RaftProperties properties = new RaftProperties();
        GrpcConfigKeys.Server.setHost(properties, bindAddress);
        GrpcConfigKeys.Server.setPort(properties, voters.raftPort());
        GrpcConfigKeys.Server.setBossGroupSize(properties, 1);
        GrpcConfigKeys.Server.setWorkerGroupSize(properties, 1);
        GrpcConfigKeys.Server.setHeartbeatChannel(properties, false);
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, millis(MIN_ELECTION_MILLIS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, millis(MAX_ELECTION_MILLIS));
        // A voter that was frozen for long must come back by itself.
        RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(3_650, TimeUnit.DAYS));
        // A leader that has stepped down may be the only one left that can be elected.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, millis(MAX_ELECTION_MILLIS));
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, SNAPSHOT_ENTRIES);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, 2);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf("256KB"));
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("1MB"));
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf("256KB"));
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf("512KB"));
        // The default backs off to seconds, in which a returned voter would start elections.
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, "10ms,10,250ms,2000000000");
        return properties;
    }

    private static TimeDuration millis(int millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }

    private RaftPeer peer(String id) {
        return RaftPeer.newBuilder()
                .setId(id)
                .setAddress(membership.voters().raftAddress(id))
                .build();
    }

    /** The term that this node leads, with all earlier entries applied; negative if it does not lead. */
    long leadingTerm() {
        DivisionInfo info = division.getInfo();
        return info.isLeaderReady() ? info.getCurrentTerm() : -1;
    }

    @Nullable
    String leader() {
        RaftPeerId leader = division.getInfo().getLeaderId();
        return leader == null ? null : leader.toString();
    }

    /** Why this node cannot continue; null while it can. */
    @Nullable
    String failure() {
        Throwable cause = machine.logFailure();
        if (cause == null) {
            return division.getInfo().getLifeCycleState().isClosingOrClosed()
                    ? "Ratis has stopped after an error"
                    : null;
        }
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause.toString();
    }

    boolean hasEntries() {
        return division.getRaftLog().getNextIndex() > 0;
    }

    CompletableFuture<Void> propose(BrokerGroupState next) {
        return propose(new ControllerState.Entry(next));
    }

    CompletableFuture<Void> propose(ControllerList next) {
        return propose(new ControllerState.Entry(next));
    }

    private CompletableFuture<Void> propose(ControllerState.Entry next) {
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(server.getId())
                .setGroupId(groupId)
                .setCallId(calls.incrementAndGet())
                .setType(RaftClientRequest.writeRequestType())
                .setMessage(Message.valueOf(ByteString.copyFrom(Wire.encode(next, ControllerState.Entry::write))))
                .build();
        try {
            return outcome(server.submitClientRequestAsync(request));
        } catch (IOException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    /** Adds a voter at its configured address, or removes it. Only the leader can. */
    CompletableFuture<Void> changeVoter(String id, boolean add) {
        List<RaftPeer> peers = new ArrayList<>(division.getRaftConf().getCurrentPeers());
        peers.removeIf(peer -> peer.getId().toString().equals(id));
        if (add) {
            peers.add(peer(id));
        }
        try {
            return outcome(server.setConfigurationAsync(
                    new SetConfigurationRequest(client, server.getId(), groupId, calls.incrementAndGet(), peers)));
        } catch (IOException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    /**
     * Makes the follower that has responded last the leader. After a mere step-down, this node could be elected again.
     */
    CompletableFuture<Void> transferLeadership() {
        RaftPeerId successor = division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                .min(Comparator.comparingLong(follower -> follower.getLastRpcElapsedTimeMs()))
                .map(follower -> RaftPeerId.valueOf(follower.getId().getId()))
                .orElse(null);
        if (successor == null) {
            return CompletableFuture.failedFuture(new IOException("no other controller votes"));
        }
        try {
            return outcome(server.transferLeadershipAsync(new TransferLeadershipRequest(
                    client,
                    server.getId(),
                    groupId,
                    calls.incrementAndGet(),
                    successor,
                    TimeUnit.SECONDS.toMillis(PROPOSAL_SECONDS))));
        } catch (IOException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    private static CompletableFuture<Void> outcome(CompletableFuture<RaftClientReply> reply) {
        return reply.thenAccept(done -> {
                    if (!done.isSuccess()) {
                        throw new CompletionException(done.getException());
                    }
                })
                .orTimeout(PROPOSAL_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
