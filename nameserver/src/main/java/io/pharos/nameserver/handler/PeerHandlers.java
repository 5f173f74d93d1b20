package io.pharos.nameserver.handler;

import io.pharos.nameserver.fellow.Fellows;
import io.pharos.protocol.extension.GetDecisions;
import io.pharos.protocol.frame.Reply;

/** Handles requests from and about peer name servers. */
final class PeerHandlers {
    private final Fellows peers;

    PeerHandlers(Fellows peers) {
        this.peers = peers;
    }

    Reply decisions(GetDecisions request) {
        return peers.answer(request);
    }

    Reply divergence() {
        return Reply.ok(peers.report().encode());
    }
}
