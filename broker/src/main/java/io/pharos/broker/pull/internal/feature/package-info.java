/** Plugs pulls into a broker. */
@NullMarked
package io.pharos.broker.pull.internal.feature;

import org.jspecify.annotations.NullMarked;
