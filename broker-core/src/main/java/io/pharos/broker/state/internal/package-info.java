/** Broker state as commit log records, with files as snapshots. */
@NullMarked
package io.pharos.broker.state.internal;

import org.jspecify.annotations.NullMarked;
