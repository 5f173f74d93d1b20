/** Reads a store that is not open. */
@NullMarked
package io.pharos.store.offline;

import org.jspecify.annotations.NullMarked;
