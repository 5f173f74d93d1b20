package io.pharos.broker.consume.pop;

/**
 * What a group that pops has done with a message.
 *
 * @param wasPassed whether the group's cursor is after it
 * @param visibleAt when its lease ends, in milliseconds since 1970; -1 without a lease
 * @param attempts deliveries so far, if it has a lease
 */
public record PopStatus(boolean wasPassed, long visibleAt, int attempts) {}
