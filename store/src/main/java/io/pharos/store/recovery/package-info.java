/** Opening a store and recovering it after a crash. */
@NullMarked
package io.pharos.store.recovery;

import org.jspecify.annotations.NullMarked;
