package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import java.util.function.ToLongFunction;

/** The header fields that identify a broker. They are the same in every request that carries them. */
final class BrokerFields {
    private static final String ID = "brokerId";

    /** The id that a broker of a DLedger group reports before its role is decided. */
    private static final long NO_ROLE_YET = -1;

    private BrokerFields() {}

    /** Reads the fields and requires a valid broker id. */
    static <Q> Q readWithId(FieldReader fields, Factory<Q> factory) {
        return read(fields, factory, reader -> reader.number(ID, NO_ROLE_YET, Long.MAX_VALUE));
    }

    /** Reads the fields for a request that does not need the broker id, which is 0 if absent. */
    static <Q> Q read(FieldReader fields, Factory<Q> factory) {
        return read(fields, factory, reader -> reader.numberOr(ID, 0));
    }

    private static <Q> Q read(FieldReader fields, Factory<Q> factory, ToLongFunction<FieldReader> id) {
        return factory.create(
                fields.text("brokerName"),
                fields.text("brokerAddr"),
                fields.text("clusterName"),
                id.applyAsLong(fields));
    }

    /** Returns a builder that starts with these fields. */
    static ExtFields.Builder write(String brokerName, String brokerAddr, String clusterName, long brokerId) {
        return ExtFields.builder()
                .put("brokerName", brokerName)
                .put("brokerAddr", brokerAddr)
                .put("clusterName", clusterName)
                .put(ID, brokerId);
    }

    /** Creates a request from these fields. */
    @FunctionalInterface
    interface Factory<Q> {
        Q create(String brokerName, String brokerAddr, String clusterName, long brokerId);
    }
}
