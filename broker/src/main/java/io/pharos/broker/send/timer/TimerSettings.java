package io.pharos.broker.send.timer;

/**
 * The timer keys in force.
 *
 * @param enabled whether new timed messages are accepted
 * @param paused whether due messages are held back
 */
public record TimerSettings(
        String brokerName, boolean enabled, boolean paused, long maxDelaySeconds, boolean recallEnabled) {}
