/**
 * The benchmark of deduplication and the JUnit extension.
 *
 * <p>Run {@code ./bench/run developer --works produce,junit --seconds 2 --warm-up 6}.
 *
 * <p>Four pipelined connections send new ids with bodies of 256 bytes, to topics with and without a deduplication
 * window. The broker has its default heap, and flush is asynchronous.
 */
@NullMarked
package io.pharos.bench.developer;

import org.jspecify.annotations.NullMarked;
