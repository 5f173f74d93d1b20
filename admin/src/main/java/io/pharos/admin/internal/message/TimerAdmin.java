package io.pharos.admin.internal.message;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.protocol.broker.RecallMessage;
import io.pharos.protocol.message.RecallHandle;
import java.util.List;

/** Operations on timed messages. */
public final class TimerAdmin {
    private final AdminClient client;

    public TimerAdmin(AdminClient client) {
        this.client = client;
    }

    /** Cancels the timed message that a recall handle names. */
    public List<Outcome> recall(String typed) {
        String handle = typed.strip();
        RecallHandle parsed;
        try {
            parsed = RecallHandle.parse(handle);
        } catch (IllegalArgumentException malformed) {
            throw AdminException.invalid(String.valueOf(malformed.getMessage()));
        }
        BrokerClient broker = Survey.one(client, parsed.brokerName());
        return ChangeExecutor.run(ChangePlan.onServers(
                client,
                List.of(broker.name()),
                name -> Step.call(
                        broker,
                        new RecallMessage("PHAROS_ADMIN", parsed.topic(), handle),
                        "recalled " + parsed.uniqueKey())));
    }
}
