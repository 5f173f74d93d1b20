package io.pharos.broker.client.session;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The connections whose client was rejected. Such a client keeps running and may find its id in the member list, so its
 * other requests must be rejected too. Thread-safe; nearly free while no client is rejected.
 */
final class Refusals {
    private final Map<Long, String> remarks = new ConcurrentHashMap<>();

    void add(long connectionId, String remark) {
        remarks.put(connectionId, remark);
    }

    /** Called when the connection has closed or its client was admitted. */
    void end(long connectionId) {
        remarks.remove(connectionId);
    }

    /**
     * Checks that the connection's client was not rejected.
     *
     * @throws RequestFailed with the remark of the rejection
     */
    void check(long connectionId) {
        String remark = remarks.isEmpty() ? null : remarks.get(connectionId);
        if (remark != null) {
            throw new RequestFailed(ResponseCode.SYSTEM_ERROR, remark);
        }
    }
}
