/** The commit log: segments and records. */
@NullMarked
package io.pharos.store.log;

import org.jspecify.annotations.NullMarked;
