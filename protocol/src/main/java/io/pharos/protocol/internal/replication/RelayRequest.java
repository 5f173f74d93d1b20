package io.pharos.protocol.internal.replication;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Language;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import io.pharos.protocol.json.Json;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * RELAY_REQUEST (31083): a replica passes a client's request to the master, whose response it returns unchanged.
 *
 * @param replica id of the relaying broker
 * @param peer the client's address
 * @param certificateNames of the client's connection
 */
public record RelayRequest(long replica, String peer, List<String> certificateNames, Command command)
        implements DeclaredRequest {

    /**
     * Response code CONTROLLER_INVALID_MASTER: a request was relayed to a replica that is not the master. That replica
     * has not served it.
     */
    public static final int NOT_MASTER = 2002;

    public static final RequestSpec<RelayRequest> SPEC = new RequestSpec<>(
            31_083, "RELAY_REQUEST", command -> Wire.decode("RELAY_REQUEST", command.body(), RelayRequest::read));

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(Wire.encode(this, RelayRequest::write));
    }

    public void write(DataOutput out) throws IOException {
        out.writeLong(replica);
        out.writeUTF(peer);
        Wire.writeList(certificateNames, out, (name, to) -> to.writeUTF(name));
        out.writeInt(command.code());
        out.writeUTF(command.language().name());
        out.writeInt(command.version());
        out.writeInt(command.flags());
        writeFields(command.ext(), out);
        Wire.writeBytes(Json.bytes(command.body()), out);
    }

    public static void writeFields(ExtFields ext, DataOutput out) throws IOException {
        List<Map.Entry<String, String>> fields = new ArrayList<>();
        ext.forEach((name, value) -> fields.add(Map.entry(name, value)));
        Wire.writeList(fields, out, (field, to) -> {
            to.writeUTF(field.getKey());
            Wire.writeBytes(field.getValue().getBytes(StandardCharsets.UTF_8), to);
        });
    }

    public static ExtFields readFields(DataInputStream in) throws IOException {
        ExtFields.Builder ext = ExtFields.builder();
        Wire.readList(in, from -> ext.put(from.readUTF(), new String(Wire.readBytes(from), StandardCharsets.UTF_8)));
        return ext.build();
    }

    public static RelayRequest read(DataInputStream in) throws IOException {
        long replica = in.readLong();
        String peer = in.readUTF();
        List<String> names = Wire.readList(in, DataInput::readUTF);
        int code = in.readInt();
        Language language = Language.valueOf(in.readUTF());
        int version = in.readInt();
        int flags = in.readInt();
        ExtFields ext = readFields(in);
        ByteBuffer body = ByteBuffer.wrap(Wire.readBytes(in));
        return new RelayRequest(replica, peer, names, new Command(code, language, version, 0, flags, null, ext, body));
    }
}
