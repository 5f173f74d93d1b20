package io.pharos.broker.send.transaction;

/**
 * The transaction keys in force.
 *
 * @param timeoutMillis age of a half message at its first check
 * @param intervalMillis time between two checks of a transaction
 * @param maxChecks checks after which it is discarded
 * @param maxAgeMillis age at which it is discarded, before retention deletes it
 * @param maxOpen open transactions above which half messages are refused
 */
record TransactionSettings(
        boolean enabled, long timeoutMillis, long intervalMillis, int maxChecks, long maxAgeMillis, int maxOpen) {}
