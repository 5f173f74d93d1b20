/** A broker as a client of its cluster. */
@NullMarked
package io.pharos.broker.state.cluster;

import org.jspecify.annotations.NullMarked;
