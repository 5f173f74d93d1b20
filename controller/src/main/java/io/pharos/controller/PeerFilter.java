package io.pharos.controller;

import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.access.AddressList;
import io.pharos.server.peer.PeerHosts;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Refuses calls on the Raft port that do not come from a listed controller's host or an allowed address. */
record PeerFilter(Supplier<Voters> voters, AddressList allowed, LogLimiter logLimiter) implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(PeerFilter.class);

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        SocketAddress remote = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        if (remote instanceof InetSocketAddress peer
                && (allowed.contains(peer.getAddress())
                        || PeerHosts.contains(
                                PeerHosts.of(voters.get().addresses().values()), peer.getAddress()))) {
            return next.startCall(call, headers);
        }
        if (logLimiter.allows()) {
            LOG.warn(
                    "Raft call refused, its host is not in controllerDLegerPeers or controllerPeerAllow peer=[{}]",
                    remote);
        }
        call.close(Status.PERMISSION_DENIED.withDescription("not a host of controllerDLegerPeers"), new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
