/** Consumer offsets, offset resets, and the reports built from them. */
@NullMarked
package io.pharos.broker.offset;

import org.jspecify.annotations.NullMarked;
