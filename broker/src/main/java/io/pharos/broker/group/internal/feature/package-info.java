/** Plugs consumer groups into a broker. */
@NullMarked
package io.pharos.broker.group.internal.feature;

import org.jspecify.annotations.NullMarked;
