/** Plugs access control into a broker. */
@NullMarked
package io.pharos.broker.access.internal.feature;

import org.jspecify.annotations.NullMarked;
