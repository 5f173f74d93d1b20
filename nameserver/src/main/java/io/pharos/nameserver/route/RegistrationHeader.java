package io.pharos.nameserver.route;

import org.jspecify.annotations.Nullable;

/**
 * The header of a registration. Two registrations with equal headers and the same body are equivalent.
 *
 * @param identity the broker's identity
 * @param haServerAddress {@code host:port} of its replication port; may be empty
 * @param zoneName zone; null for none
 * @param heartbeatTimeoutMillis the positive idle time after which the broker is removed; null for the default
 * @param enableActingMaster whether a slave of its group may act as master; null when the field is absent, which marks
 *     a broker before 5.0
 * @param bodyForm a number that the caller assigns consistently to the body's encoding, because equal bytes have
 *     different meanings in different encodings
 */
public record RegistrationHeader(
        BrokerIdentity identity,
        String haServerAddress,
        @Nullable String zoneName,
        @Nullable Long heartbeatTimeoutMillis,
        @Nullable Boolean enableActingMaster,
        int bodyForm) {}
