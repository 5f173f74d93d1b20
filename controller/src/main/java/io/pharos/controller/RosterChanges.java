package io.pharos.controller;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.ChangeController;
import io.pharos.protocol.internal.controller.ControllerList;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.protocol.route.Names;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * The leader's changes of the roster, one at a time. An added controller is only listed: it asks for its vote itself
 * once it runs ({@link Formation}), so adding one that never starts costs no quorum.
 */
record RosterChanges(CurrentControllers membership, RaftNode node) {
    private static final int MAX_CONTROLLERS = 9;
    private static final int MAX_ID = 64;

    /** Blocks. The caller runs one change at a time. */
    void apply(ChangeController request) {
        ControllerList current = membership.roster();
        Voters voters = membership.votersOf(current);
        SortedMap<String, String> next = new TreeMap<>(voters.addresses());
        String address = request.address();
        if (address != null) {
            checkNew(voters, request.id(), address);
            next.put(request.id(), address);
        } else if (request.id().equals(voters.self())) {
            if (next.size() == 1) {
                throw invalid("the last controller cannot be removed");
            }
            await(node.transferLeadership());
            throw new RequestFailed(
                    ReplicaHeartbeat.NOT_LEADER, "the leader has stepped down for its removal; ask the new one");
        } else if (next.remove(request.id()) != null) {
            await(node.changeVoter(request.id(), false));
        }
        if (!next.equals(voters.addresses())) {
            await(node.propose(new ControllerList(current.version() + 1, next)));
            if (!membership.voters().addresses().equals(next)) {
                throw new RequestFailed(ResponseCode.SYSTEM_BUSY, "the controllers changed meanwhile; try again");
            }
        }
    }

    private static void checkNew(Voters voters, String id, String address) {
        if (address.equals(voters.addresses().get(id))) {
            return;
        }
        if (!id.matches("\\w{1," + MAX_ID + "}")
                || Names.addressProblem(address) != null
                || !voters.hasRaftPort(address)) {
            throw invalid(
                    "a controller needs an id of letters and digits, and a HOST:PORT that leaves room for the Raft port");
        }
        if (voters.addresses().containsKey(id) || voters.addresses().containsValue(address)) {
            throw invalid("the id or the address is in use by one of " + voters.addresses()
                    + "; remove that controller first");
        }
        if (voters.addresses().size() >= MAX_CONTROLLERS) {
            throw invalid("at most " + MAX_CONTROLLERS + " controllers are allowed; remove one first");
        }
    }

    private static RequestFailed invalid(String remark) {
        return new RequestFailed(ResponseCode.INVALID_PARAMETER, remark);
    }

    private static void await(CompletableFuture<Void> change) {
        try {
            change.join();
        } catch (CompletionException failure) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_BUSY,
                    "Raft has not completed the change: " + failure.getCause() + "; try again");
        }
    }
}
