/** The key index. */
@NullMarked
package io.pharos.store.index;

import org.jspecify.annotations.NullMarked;
