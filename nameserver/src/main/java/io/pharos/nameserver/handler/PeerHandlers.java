package io.pharos.nameserver.handler;

import io.pharos.nameserver.peer.PeerNameServers;
import io.pharos.protocol.extension.GetDecisions;
import io.pharos.protocol.frame.Reply;
import io.pharos.remoting.Exchange;
import java.util.concurrent.CompletionStage;

/** Handles requests from and about peer name servers. */
final class PeerHandlers {
    private final PeerNameServers peers;

    PeerHandlers(PeerNameServers peers) {
        this.peers = peers;
    }

    CompletionStage<Reply> decisions(GetDecisions request, Exchange exchange) {
        return peers.respond(request, exchange.command().ext());
    }

    Reply divergence() {
        return Reply.ok(peers.report().encode());
    }
}
