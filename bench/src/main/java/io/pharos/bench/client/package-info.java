/** The benchmark of the Java client. */
@NullMarked
package io.pharos.bench.client;

import org.jspecify.annotations.NullMarked;
