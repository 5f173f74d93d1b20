/** Store access for the broker. Not public API. */
@NullMarked
package io.pharos.store.internal;

import org.jspecify.annotations.NullMarked;
