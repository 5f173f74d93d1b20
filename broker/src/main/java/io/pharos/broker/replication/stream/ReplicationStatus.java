package io.pharos.broker.replication.stream;

import com.fasterxml.jackson.core.JsonGenerator;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A broker's role and the state of its replication. Immutable.
 *
 * @param id its configured id, or the one that the controller gave it; 0 for a master with a fixed role
 * @param epoch 0 with fixed roles
 * @param masterAddress that a slave follows; null if unknown
 * @param masterEnd the master's log end as a slave last received it; negative if unknown
 * @param problem why the broker does not do its job in the group; null if it does
 */
public record ReplicationStatus(
        boolean master,
        long id,
        long epoch,
        @Nullable String masterAddress,
        long masterEnd,
        List<Slave> slaves,
        @Nullable String problem) {

    /** A slave as its master sees it. */
    public record Slave(long id, String address, long acknowledged, long bytesPerSecond, boolean inSync) {
        public static Slave of(SlaveSession session, boolean inSync) {
            return new Slave(
                    session.slave().id(),
                    session.slave().address(),
                    session.acknowledged(),
                    session.bytesPerSecond(),
                    inSync);
        }
    }

    public long inSyncSlaves() {
        return slaves.stream().filter(Slave::inSync).count();
    }

    /** Bytes that a slave, or a master's slowest slave, lacks; negative if unknown. */
    public long lag(long logEnd) {
        if (!master) {
            return masterEnd < 0 ? -1 : Math.max(0, masterEnd - logEnd);
        }
        return slaves.stream()
                .mapToLong(slave -> Math.max(0, logEnd - slave.acknowledged))
                .max()
                .orElse(0);
    }

    /** The role and the lag, for people. */
    public String summary(long logEnd) {
        String lag = lag(logEnd) < 0 ? "lag unknown" : "lag " + lag(logEnd) + " bytes";
        return master
                ? "master, " + inSyncSlaves() + " of " + slaves.size() + " connected slaves in sync, " + lag
                : "slave of " + Objects.requireNonNullElse(masterAddress, "no master") + ", " + lag;
    }

    /** The body of GET_BROKER_HA_STATUS, in the shape of Apache RocketMQ's {@code HARuntimeInfo}. */
    public byte[] haStatus(long logEnd, long nowMillis) {
        return Json.write(json -> {
            json.writeStartObject();
            json.writeArrayFieldStart("haConnectionInfo");
            for (Slave slave : slaves) {
                write(json, slave, logEnd);
            }
            json.writeEndArray();
            if (!master) {
                json.writeObjectFieldStart("haClientRuntimeInfo");
                json.writeStringField("masterAddr", masterAddress);
                json.writeNumberField("maxOffset", logEnd);
                json.writeNumberField("lastReadTimestamp", problem == null ? nowMillis : 0);
                json.writeNumberField("lastWriteTimestamp", problem == null ? nowMillis : 0);
                json.writeBooleanField("activated", problem == null);
                json.writeEndObject();
            }
            json.writeNumberField("inSyncSlaveNums", inSyncSlaves());
            json.writeBooleanField("master", master);
            json.writeNumberField("masterCommitLogMaxOffset", master ? logEnd : Math.max(0, masterEnd));
            json.writeEndObject();
        });
    }

    private static void write(JsonGenerator json, Slave slave, long logEnd) throws IOException {
        json.writeStartObject();
        json.writeStringField("addr", slave.address);
        json.writeNumberField("slaveAckOffset", slave.acknowledged);
        json.writeNumberField("diff", logEnd - slave.acknowledged);
        json.writeBooleanField("inSync", slave.inSync);
        json.writeNumberField("transferredByteInSecond", slave.bytesPerSecond);
        json.writeNumberField("transferFromWhere", slave.acknowledged);
        json.writeEndObject();
    }
}
