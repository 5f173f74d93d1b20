/** Tiered storage: packs in an object store, their catalog, and reads from them. */
@NullMarked
package io.pharos.store.tier;

import org.jspecify.annotations.NullMarked;
