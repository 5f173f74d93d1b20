/** Lookups in the store that features share. Not part of the public API. */
@NullMarked
package io.pharos.broker.storage.internal;

import org.jspecify.annotations.NullMarked;
