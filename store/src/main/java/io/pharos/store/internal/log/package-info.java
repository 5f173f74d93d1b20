/** The commit log: segments and records. */
@NullMarked
package io.pharos.store.internal.log;

import org.jspecify.annotations.NullMarked;
