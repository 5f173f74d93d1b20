/** Plugs administration into a broker. */
@NullMarked
package io.pharos.broker.handler.internal.feature;

import org.jspecify.annotations.NullMarked;
