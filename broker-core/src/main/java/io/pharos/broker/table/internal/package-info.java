/** Limits of the tables. Not public API. */
@NullMarked
package io.pharos.broker.table.internal;

import org.jspecify.annotations.NullMarked;
