/** Lookups in the store that features share. Not part of the public API. */
@NullMarked
package io.pharos.broker.storage.store;

import org.jspecify.annotations.NullMarked;
