/** Machines, processes and threads that share one carrier thread and one virtual clock. */
@NullMarked
package io.pharos.simulation.internal.runtime;

import org.jspecify.annotations.NullMarked;
