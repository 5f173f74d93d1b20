/** Plugs the store and the state log into a broker. */
@NullMarked
package io.pharos.broker.storage.internal.feature;

import org.jspecify.annotations.NullMarked;
