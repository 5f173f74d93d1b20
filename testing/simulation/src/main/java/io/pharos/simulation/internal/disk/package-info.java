/** The disks of simulated machines, which lose what was not flushed, fill up and fail. */
@NullMarked
package io.pharos.simulation.internal.disk;

import org.jspecify.annotations.NullMarked;
