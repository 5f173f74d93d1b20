/** Plugs message priorities into a broker. */
@NullMarked
package io.pharos.broker.priority.internal.feature;

import org.jspecify.annotations.NullMarked;
