/** Plugs the memory budget into a broker. */
@NullMarked
package io.pharos.broker.memory.internal.feature;

import org.jspecify.annotations.NullMarked;
