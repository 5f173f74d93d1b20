/** Opening a store and recovering it after a crash. */
@NullMarked
package io.pharos.store.internal.recovery;

import org.jspecify.annotations.NullMarked;
