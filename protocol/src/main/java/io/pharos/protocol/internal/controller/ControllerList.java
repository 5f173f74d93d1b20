package io.pharos.protocol.internal.controller;

import io.pharos.protocol.internal.replication.Wire;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The controllers, as an operator's commands have set them.
 *
 * @param version grows with each change; 0 while {@code controllerDLegerPeers} applies
 * @param addresses by id
 */
public record ControllerList(long version, SortedMap<String, String> addresses) {
    /** No command has changed the controllers. */
    public static final ControllerList NONE = new ControllerList(0, Collections.emptySortedMap());

    /** The field that has the version, in responses that have the field {@code peers}. */
    public static final String VERSION_KEY = "peersVersion";

    public void write(DataOutput out) throws IOException {
        out.writeLong(version);
        Wire.writeList(addresses.entrySet(), out, (entry, to) -> {
            to.writeUTF(entry.getKey());
            to.writeUTF(entry.getValue());
        });
    }

    /** Reads the roster at the end of a body; {@link #NONE} if the body has ended. */
    public static ControllerList read(DataInputStream in) throws IOException {
        if (in.available() == 0) {
            return NONE;
        }
        long version = in.readLong();
        SortedMap<String, String> addresses = new TreeMap<>();
        Wire.readList(in, from -> Map.entry(from.readUTF(), from.readUTF()))
                .forEach(entry -> addresses.put(entry.getKey(), entry.getValue()));
        return new ControllerList(version, Collections.unmodifiableSortedMap(addresses));
    }
}
