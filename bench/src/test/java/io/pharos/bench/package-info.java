/**
 * Tests of the benchmark tools themselves, because wrong requests or mixed-up figures would invalidate the results.
 * They need no server.
 */
@NullMarked
package io.pharos.bench;

import org.jspecify.annotations.NullMarked;
