/** The broker's memory budget. */
@NullMarked
package io.pharos.broker.memory.internal;

import org.jspecify.annotations.NullMarked;
