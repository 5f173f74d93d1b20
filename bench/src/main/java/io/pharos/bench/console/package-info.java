/**
 * The benchmark of the console.
 *
 * <p>Run {@code ./bench/run console --rounds 5}.
 *
 * <p>Two brokers each hold 10,000 topics and 1,000 groups, each with offsets in 8 queues. Chromium shares the two
 * cores, and has the page's files in its cache. A load queries the brokers, and lasts until the first table row.
 *
 * <p>With a frozen broker, a load is fast while an earlier probe is unanswered.
 */
@NullMarked
package io.pharos.bench.console;

import org.jspecify.annotations.NullMarked;
