/** Redirects the time, threads and disks of unmodified classes to the simulator, while they are loaded. */
@NullMarked
package io.pharos.simulation.internal.agent;

import org.jspecify.annotations.NullMarked;
