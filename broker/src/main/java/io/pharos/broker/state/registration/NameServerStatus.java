package io.pharos.broker.state.registration;

import org.jspecify.annotations.Nullable;

/**
 * The state of the broker's registration with one name server. Immutable. Times are wall-clock milliseconds, 0 for
 * never.
 *
 * @param address as configured
 * @param registeredSince when the current registration began; 0 if there is none
 * @param lastSuccess when a registration or a heartbeat last succeeded
 * @param lastFailure when the last failure happened
 * @param failure the reason for that failure; null if there was none
 * @param lastBytes the size of the last accepted full registration, with all its pieces
 * @param registrations the number of accepted registrations, full and partial
 */
public record NameServerStatus(
        String address,
        long registeredSince,
        long lastSuccess,
        long lastFailure,
        @Nullable String failure,
        long lastBytes,
        long registrations) {

    /** Returns the initial status. */
    static NameServerStatus unknown(String address) {
        return new NameServerStatus(address, 0, 0, 0, null, 0, 0);
    }

    public boolean registered() {
        return registeredSince != 0;
    }

    NameServerStatus accepted(long now, long fullBytes) {
        return new NameServerStatus(
                address,
                registered() ? registeredSince : now,
                now,
                lastFailure,
                failure,
                fullBytes >= 0 ? fullBytes : lastBytes,
                registrations + 1);
    }

    NameServerStatus alive(long now) {
        return new NameServerStatus(address, registeredSince, now, lastFailure, failure, lastBytes, registrations);
    }

    NameServerStatus failed(long now, String reason, boolean stillRegistered) {
        return new NameServerStatus(
                address, stillRegistered ? registeredSince : 0, lastSuccess, now, reason, lastBytes, registrations);
    }
}
