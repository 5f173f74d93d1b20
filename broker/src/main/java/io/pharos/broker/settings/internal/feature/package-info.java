/** Plugs run-time settings into a broker. */
@NullMarked
package io.pharos.broker.settings.internal.feature;

import org.jspecify.annotations.NullMarked;
