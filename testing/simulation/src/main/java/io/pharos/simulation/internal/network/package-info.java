/** TCP between simulated machines, behind the JDK's selectable channels. */
@NullMarked
package io.pharos.simulation.internal.network;

import org.jspecify.annotations.NullMarked;
