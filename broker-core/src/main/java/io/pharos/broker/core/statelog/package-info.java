/**
 * Broker state as commit log records, with files as snapshots.
 *
 * <p>State components share their encoding ({@code Encoder}, {@code Decoder}, {@code SnapshotFormat}). A record of an
 * unknown kind or component stops the broker, because a replica that skipped it would diverge. A malformed record is
 * logged and skipped, and a snapshot of an unknown format fails startup. {@code StateContractTest} holds every
 * component to these rules, and checks that a replay equals a snapshot plus a replay, also after a truncation, a torn
 * file or a kill between two snapshots. The records of {@code delays}, {@code locks} and {@code settings} have no kind,
 * so another layout of them needs another component.
 */
@NullMarked
package io.pharos.broker.core.statelog;

import org.jspecify.annotations.NullMarked;
