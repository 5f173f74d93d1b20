/** A broker as a client of its cluster. */
@NullMarked
package io.pharos.broker.cluster.internal;

import org.jspecify.annotations.NullMarked;
