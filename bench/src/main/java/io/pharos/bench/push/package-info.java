/** The benchmark of {@code pharos push}. */
@NullMarked
package io.pharos.bench.push;

import org.jspecify.annotations.NullMarked;
