package io.pharos.nameserver.route;

import org.jspecify.annotations.Nullable;

/**
 * The data in the response to a registration.
 *
 * @param masterAddress the address of the group's master; null if the caller is the master or there is none
 * @param haServerAddress the master's replication address; null in the same cases
 */
public record RegistrationResult(
        @Nullable String masterAddress, @Nullable String haServerAddress) {
    static final RegistrationResult NOTHING = new RegistrationResult(null, null);
}
