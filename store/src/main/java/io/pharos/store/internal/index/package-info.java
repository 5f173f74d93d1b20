/** The key index. */
@NullMarked
package io.pharos.store.internal.index;

import org.jspecify.annotations.NullMarked;
