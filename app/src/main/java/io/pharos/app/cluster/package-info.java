/** The {@code cluster}, {@code doctor}, {@code config}, {@code fence} and {@code kv} commands. */
@NullMarked
package io.pharos.app.cluster;

import org.jspecify.annotations.NullMarked;
