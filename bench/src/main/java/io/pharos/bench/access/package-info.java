/** The benchmark of access control and quotas. */
@NullMarked
package io.pharos.bench.access;

import org.jspecify.annotations.NullMarked;
