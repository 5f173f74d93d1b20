package io.pharos.admin.internal.restart;

import java.util.Optional;

/**
 * Why a server must not stop now.
 *
 * @param permanent whether the cluster lacks the servers for it, so that waiting does not help
 */
public record Refusal(String reason, boolean permanent) {
    public static Optional<Refusal> forNow(String reason) {
        return Optional.of(new Refusal(reason, false));
    }

    static Optional<Refusal> always(String reason) {
        return Optional.of(new Refusal(reason, true));
    }
}
