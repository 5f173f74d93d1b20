/**
 * The benchmark of tiered storage.
 *
 * <p>Run {@code ./bench/run tier --works replay,bytes --messages 500000 --window 10}.
 *
 * <p>It needs {@code minio} on the PATH. The broker has its default heap. A consumer reads one of 64 interleaved topics
 * with JSON orders of 1 KiB, and the page cache is empty.
 */
@NullMarked
package io.pharos.bench.tier;

import org.jspecify.annotations.NullMarked;
