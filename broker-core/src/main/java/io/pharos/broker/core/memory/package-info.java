/** The broker's memory budget. */
@NullMarked
package io.pharos.broker.core.memory;

import org.jspecify.annotations.NullMarked;
