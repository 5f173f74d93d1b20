package io.pharos.protocol.internal.controller;

import io.pharos.protocol.internal.replication.Build;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;

/**
 * A replica as the controller knows it.
 *
 * @param token secret of its store directory; empty in responses
 * @param incarnation grows with each start
 * @param inSync whether it is in the sync state set
 * @param unsure whether it may have lost data since the master last confirmed that it has everything
 * @param featureLevel that its build last reported
 */
public record GroupReplica(
        long id, String token, String address, long incarnation, boolean inSync, boolean unsure, int featureLevel) {
    /** A member that has reported no feature level. */
    public GroupReplica(long id, String token, String address, long incarnation, boolean inSync, boolean unsure) {
        this(id, token, address, incarnation, inSync, unsure, Build.BASE_LEVEL);
    }

    public GroupReplica withFeatureLevel(int level) {
        return new GroupReplica(id, token, address, incarnation, inSync, unsure, level);
    }

    /** The build that it last reported. The controller does not record its version. */
    public Build build() {
        return new Build(Build.UNREPORTED.version(), featureLevel);
    }

    public GroupReplica with(boolean nowInSync, boolean nowUnsure) {
        return new GroupReplica(id, token, address, incarnation, nowInSync, nowUnsure, featureLevel);
    }

    void write(DataOutput out) throws IOException {
        out.writeLong(id);
        out.writeUTF(token);
        out.writeUTF(address);
        out.writeLong(incarnation);
        out.writeBoolean(inSync);
        out.writeBoolean(unsure);
    }

    static GroupReplica read(DataInputStream in) throws IOException {
        return new GroupReplica(
                in.readLong(), in.readUTF(), in.readUTF(), in.readLong(), in.readBoolean(), in.readBoolean());
    }
}
