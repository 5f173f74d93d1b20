package io.pharos.nameserver.route;

import io.pharos.protocol.broker.TopicTable;
import io.pharos.protocol.route.Registration;
import io.pharos.protocol.route.RegistrationCodec;
import io.pharos.protocol.route.RegistrationDecoder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;

/**
 * A registration as it comes off the wire.
 *
 * @param form its encoding
 * @param bytes the body
 */
record WireBody(Form form, ByteBuffer bytes) {
    static final List<Form> FORMS = List.of(Form.values());

    /** The encodings that Apache RocketMQ brokers send. */
    enum Form {
        PLAIN,
        DEFLATED,
        /** Deflated, though the header says that it is not. */
        DEFLATED_UNSAID,
        /** Of peers before 3.0.11. */
        BARE
    }

    /**
     * Encodes a registration.
     *
     * @param millis the timestamp that an Apache RocketMQ broker puts into the plain form
     */
    static WireBody of(Form form, Registration registration, long millis) {
        byte[] bytes = switch (form) {
            case PLAIN -> RegistrationCodec.encodePlain(registration, millis);
            case DEFLATED, DEFLATED_UNSAID -> RegistrationCodec.encodeDeflated(registration, true);
            case BARE ->
                new TopicTable(registration.dataVersion(), new TreeMap<>(registration.topics()), new TreeMap<>())
                        .encode();
        };
        return new WireBody(form, ByteBuffer.wrap(bytes));
    }

    /** Decodes the body without a cached previous body. */
    Registration decode() {
        return RegistrationCodec.decode(version(), form == Form.DEFLATED, bytes);
    }

    /** Reads it as the server does. */
    RegistrationDecoder.Decoded decode(Routes routes, BrokerIdentity identity) {
        return routes.decode(identity, version(), form == Form.DEFLATED, bytes);
    }

    private int version() {
        return form == Form.BARE ? RegistrationCodec.FIRST_FULL_VERSION - 1 : 401;
    }
}
