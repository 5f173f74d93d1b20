/** Starts processes, and reads their resource usage from the operating system. */
@NullMarked
package io.pharos.bench.process;

import org.jspecify.annotations.NullMarked;
