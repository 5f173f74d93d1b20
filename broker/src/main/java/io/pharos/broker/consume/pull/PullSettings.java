package io.pharos.broker.consume.pull;

/**
 * The broker settings that pulls need. Immutable.
 *
 * @param longPolling whether pulls wait until messages arrive
 * @param shortPollingMillis how long pulls wait if long polling is disabled
 * @param litePull whether LITE_PULL_MESSAGE is served
 * @param mostWaiting the maximum number of long polls; one connection may hold no more than remain free. Further pulls
 *     get SYSTEM_BUSY, which Apache RocketMQ's consumers retry after a second
 */
public record PullSettings(boolean longPolling, long shortPollingMillis, boolean litePull, int mostWaiting) {}
