package io.pharos.admin.internal.cluster;

import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.route.BrokerData;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A registered broker.
 *
 * @param master address of its master; null if only slaves are registered
 */
public record BrokerRef(
        String cluster, String name, @Nullable String master, List<String> slaves) {
    public static BrokerRef of(BrokerData data) {
        return new BrokerRef(
                data.cluster(),
                data.brokerName(),
                data.addresses().get(0L),
                List.copyOf(data.addresses().tailMap(1L).values()));
    }

    /** The master's address. Changes never go to a slave, where replication would undo them. */
    public String address() {
        if (master == null) {
            throw new AdminException(AdminException.Kind.UNREACHABLE, noMaster(name));
        }
        return master;
    }

    static String noMaster(String name) {
        return "broker " + name + " has no master; start it";
    }

    @Override
    public String toString() {
        return name;
    }
}
