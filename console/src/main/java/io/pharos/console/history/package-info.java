/**
 * The figures of the console's charts. A {@link io.pharos.console.history.Sampler} reads the counters of all brokers,
 * a {@code FrameRecorder} turns their differences into frames, and {@link io.pharos.console.history.RateHistory} keeps those.
 */
@NullMarked
package io.pharos.console.history;

import org.jspecify.annotations.NullMarked;
