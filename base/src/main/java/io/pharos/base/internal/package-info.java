/** Utilities shared between modules; not public API. */
@NullMarked
package io.pharos.base.internal;

import org.jspecify.annotations.NullMarked;
