package io.pharos.nameserver.fence;

import io.pharos.protocol.extension.Stamp;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import org.jspecify.annotations.Nullable;

/**
 * The hybrid logical clock of one name server. It gives a decision a later stamp than the decision that it replaces.
 * Immutable.
 *
 * <p>A remote stamp is never rejected for being ahead of the local clock. That would lose decisions, and a remote
 * decision that cannot be superseded locally would block later ones. Instead, the next decision for the same key gets a
 * later stamp, however wrong either clock is. Wall clocks decide only between concurrent decisions. Each key is
 * independent, so a forged stamp affects only its own key.
 *
 * @param node the id of this name server
 */
record FenceClock(String node) {

    /**
     * Returns the next stamp.
     *
     * @param before the stamp of the known decision for the same key; null if there is none
     * @throws RequestFailed if no later stamp exists
     */
    Stamp next(long wallMillis, @Nullable Stamp before) {
        long millis = Math.max(0, Math.min(wallMillis, Stamp.MAX_MILLIS));
        if (before == null || millis > before.millis()) {
            return new Stamp(millis, 0, node);
        }
        if (before.counter() < Stamp.MAX_COUNTER) {
            return new Stamp(before.millis(), before.counter() + 1, node);
        }
        if (before.millis() < Stamp.MAX_MILLIS) {
            return new Stamp(before.millis() + 1, 0, node);
        }
        throw new RequestFailed(
                ResponseCode.SYSTEM_ERROR,
                "no decision can be later than the one of stamp[" + before + "], which is forged; stop the name servers"
                        + " that know it, move their fences.json files away and set the other fences anew");
    }
}
