package io.pharos.protocol.internal.controller;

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
 */
public record Member(long id, String token, String address, long incarnation, boolean inSync, boolean unsure) {
    public Member with(boolean nowInSync, boolean nowUnsure) {
        return new Member(id, token, address, incarnation, nowInSync, nowUnsure);
    }

    void write(DataOutput out) throws IOException {
        out.writeLong(id);
        out.writeUTF(token);
        out.writeUTF(address);
        out.writeLong(incarnation);
        out.writeBoolean(inSync);
        out.writeBoolean(unsure);
    }

    static Member read(DataInputStream in) throws IOException {
        return new Member(in.readLong(), in.readUTF(), in.readUTF(), in.readLong(), in.readBoolean(), in.readBoolean());
    }
}
