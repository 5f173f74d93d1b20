/** The load that has the JVM load and compile a broker's code before clients need it. */
@NullMarked
package io.pharos.broker.admin.warmup;

import org.jspecify.annotations.NullMarked;
