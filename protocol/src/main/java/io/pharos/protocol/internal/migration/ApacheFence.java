package io.pharos.protocol.internal.migration;

import io.pharos.protocol.json.Json;
import java.util.Map;

/**
 * The run-time settings that take an Apache RocketMQ master out of service. They also record the values that they
 * replace, so any host can undo them. The master writes them to its configuration file.
 *
 * <p>Its {@code brokerRole} cannot change at run time, and it accepts sends whatever {@code brokerPermission} says.
 * Source: its {@code MixAll.properties2Object} and {@code SendMessageProcessor.preSend}.
 *
 * <p>The settings are {@code brokerPermission=0}, {@code timerStopDequeue=true}, {@code enableRemoteEscape=false} and a
 * {@code startAcceptSendRequestTimeStamp} in the year 10000, whose last bits record the former values. The new master
 * registers with state version 1, so name servers of Pharos and of Apache RocketMQ 5 refuse the old one.
 *
 * @param config the master's current configuration
 */
public record ApacheFence(Map<String, String> config) {
    /** The id under which a replaced master stays registered until it is stopped. */
    public static final long RETIRED_ID = 9_999;

    private static final String ACCEPT_FROM = "startAcceptSendRequestTimeStamp";
    private static final String PERMISSION = "brokerPermission";
    private static final String ID = "brokerId";
    private static final String STOP_TIMERS = "timerStopDequeue";
    private static final String ESCAPE = "enableRemoteEscape";

    /** The start of the year 10000. The former settings are added to it as bits. */
    private static final long NEVER_MILLIS = 253_402_300_800_000L;

    private static final int PERMISSION_BITS = 15;
    private static final int STOP_TIMERS_BIT = 16;
    private static final int ESCAPE_BIT = 32;

    /** Whether a migration has stopped its sends. */
    public boolean isSet() {
        return number(ACCEPT_FROM) >= NEVER_MILLIS && number(ACCEPT_FROM) < NEVER_MILLIS + 2 * ESCAPE_BIT;
    }

    /** Whether it serves no client, and no longer registers as the master. */
    public boolean isRetired() {
        return isSet() && number(PERMISSION) == 0 && number(ID) == RETIRED_ID;
    }

    /** The permission that it has without the fence. */
    public int ownPermission() {
        return ownBits() & PERMISSION_BITS;
    }

    /**
     * The update that stops sends, reads and timers. It stays the master, so it still stores acknowledgements, and its
     * slave can connect. Reads must stop, because a consumer would skip a message for each one that it reads after the
     * copy ends.
     */
    public Map<String, String> pause() {
        return update(NEVER_MILLIS + ownBits(), 0, true, false, 0);
    }

    /** The update that makes a paused master register as a slave. */
    public Map<String, String> retire() {
        return update(NEVER_MILLIS + ownBits(), 0, true, false, RETIRED_ID);
    }

    /** The update that undoes the others. */
    public Map<String, String> lift() {
        return update(0, ownPermission(), (ownBits() & STOP_TIMERS_BIT) != 0, (ownBits() & ESCAPE_BIT) != 0, 0);
    }

    /** Each update has the permission, because only that key makes the broker register at once. */
    private static Map<String, String> update(
            long acceptFromMillis, int permission, boolean stopTimers, boolean escape, long id) {
        return Map.of(
                ACCEPT_FROM, Long.toString(acceptFromMillis),
                PERMISSION, Integer.toString(permission),
                STOP_TIMERS, Boolean.toString(stopTimers),
                ESCAPE, Boolean.toString(escape),
                ID, Long.toString(id));
    }

    private int ownBits() {
        if (isSet()) {
            return (int) (number(ACCEPT_FROM) - NEVER_MILLIS);
        }
        return ((int) number(PERMISSION) & PERMISSION_BITS)
                | (Boolean.parseBoolean(config.get(STOP_TIMERS)) ? STOP_TIMERS_BIT : 0)
                | (Boolean.parseBoolean(config.get(ESCAPE)) ? ESCAPE_BIT : 0);
    }

    private long number(String key) {
        return Json.parse(key, config.getOrDefault(key, "0").strip());
    }
}
