package io.pharos.admin.internal.message;

import io.pharos.admin.internal.cluster.Discovery;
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
    public List<Outcome> recall(String handle) {
        RecallHandle parsed;
        try {
            parsed = RecallHandle.parse(handle);
        } catch (IllegalArgumentException malformed) {
            throw AdminException.invalid(String.valueOf(malformed.getMessage()));
        }
        return client.apply(List.of(new Discovery(client).broker(parsed.brokerName())), broker -> {
            broker.call(new RecallMessage("PHAROS_ADMIN", parsed.topic(), handle));
            return "recalled " + parsed.uniqueKey();
        });
    }
}
